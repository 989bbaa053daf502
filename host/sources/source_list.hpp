#pragma once
// SourceList holds the sources of the current configuration, and the *ending* ones: those that were removed,
// or whose type has a new definition. An ending source is read until its type's shards have closed. A source
// that is still configured then has a successor with another SourceIndex, since no index is used twice.
// [any-thread]

#include <cstdint>
#include <memory>
#include <mutex>

#include "host/sources/source.hpp"

namespace shoal::sources {

class SourceList {
 public:
  // `run` is this host's CommitNote::run.
  SourceList(const SourceContext& ctx, std::uint64_t run) : ctx_(ctx), run_(run) {}

  // Adopts the current configuration. Returns false if nothing has changed. [control]
  bool follow();
  bool has_followed() const;
  // Until this is called, no source has been read, so each configuration replaces all of them. [control]
  void keep_unchanged() { keeps_unchanged_ = true; }

  Sources current() const;  // in the order of the configuration
  Sources ending() const;
  Sources all() const;
  // Returns null if the source has ended.
  std::shared_ptr<Source> find(engine::SourceIndex index) const;
  void remove_ended(const Source& source);

 private:
  bool is_dropped(const Source& source) const;
  std::shared_ptr<Source> make(const std::shared_ptr<const config::Config>& config,
                               const config::Source& settings);

  const SourceContext& ctx_;
  const std::uint64_t run_;
  std::uint32_t made_ = 0;
  bool keeps_unchanged_ = false;
  mutable std::mutex mutex_;  // guards the members below; nothing else is locked meanwhile
  std::shared_ptr<const config::Config> followed_;
  Sources current_;
  Sources ending_;
};

}  // namespace shoal::sources
