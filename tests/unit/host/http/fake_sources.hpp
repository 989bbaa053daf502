#pragma once
// A host with one source, "flights", that has drained and does what it is asked.

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "host/api/sources.hpp"

namespace shoal::management {

class FakeSources : public SourcesApi {
 public:
  Result<std::string> type_of(const std::string& source) override {
    if (source != "flights") return error(ErrorCode::not_found, "this host has no source with that name");
    return std::string("aircraft");
  }
  SourceNames entries_to_pause(SourceNames names) override { return names; }
  SourceNames entries_to_resume(SourceNames names) override { return names; }
  void pause(SourceNames names, Callback<SourceNames> done) override {
    host.is_paused = true;
    done(std::move(names));
  }
  void resume(SourceNames, Callback<SourceNames> done) override {
    host.is_paused = false;
    done(SourceNames{});
  }
  void inspect(const std::string&, Callback<SourceOnHost> done) override { done(host); }
  void seek(Seek seek, Callback<SourceOnHost> done) override {
    const bool is_late = seek.time_ms == late_ms;
    seeks.push_back(std::move(seek));
    done(is_late ? error(ErrorCode::deadline, "as the test asked for") : Result<SourceOnHost>(host));
  }
  void reset(PipelineReset reset, Callback<PipelineOnHost> done) override {
    if (reset.epoch == late_ms) return done(error(ErrorCode::deadline, "as the test asked for"));
    const bool is_whole = reset.step != incomplete_step;
    resets.push_back(std::move(reset));
    done(PipelineOnHost{"a", "", {{"aircraft", is_whole ? 2U : 3U, {0, 1}, 3}}});
  }

  static constexpr std::uint64_t late_ms = 504;  // a seek to this time, or a reset with this epoch, times out

  SourceOnHost host{"a", true, "", 2, {{"flights", 0, 10, 4}, {"flights", 1, 3, 5}}};
  std::vector<Seek> seeks;
  std::vector<PipelineReset> resets;
  std::optional<PipelineReset::Step> incomplete_step;  // a shard is missing in this step
};

}  // namespace shoal::management
