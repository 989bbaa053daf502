#pragma once
// A record that is too large for a log is stored as consecutive fragments (see FORMAT.md). It takes effect
// only when its last fragment is read, so a crash between two fragments leaves no trace of it. Nothing here
// does I/O or is thread-safe.

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "journal/record_codec.hpp"

namespace shoal::journal {

inline constexpr std::size_t joined_record_bytes_max = 64 * 1024 * 1024;

// Calls `append` for each fragment of the record. `header` has the sequence number of the first fragment.
// Each fragment is a record of at most `record_bytes_max`, and is valid during its call.
// Requires: encoded_bytes(body) <= joined_record_bytes_max.
void for_each_fragment(const RecordHeader& header, const RecordBody& body, std::size_t record_bytes_max,
                       const std::function<void(const Fragment&)>& append);

// Reassembles the fragments in one shard's log. It holds at most one record.
class RecordJoiner {
 public:
  // Takes the log's next record, and returns the record that takes effect with it: `stored` itself, or the
  // whole record for its last fragment, or null for an earlier fragment. A whole record has the sequence
  // number of its first fragment and the epoch of its last, and is valid until the next call. Fails with
  // `refused` if the fragments do not form a record.
  Result<const Record*> add(const Record& stored) {
    if (stored.header.kind == RecordKind::fragment) [[unlikely]]
      return add_fragment(stored);
    clear();
    return &stored;
  }
  // Returns the encoding of the record that `add` has returned, given that of its argument.
  std::string_view bytes_or(std::string_view stored) const { return partial_ ? partial_->bytes : stored; }
  void clear() { partial_.reset(); }

 private:
  struct Partial {
    Sequence first;
    Sequence last{};
    std::string bytes{};
    RecordDecoder decoder{};
  };

  Result<const Record*> add_fragment(const Record& stored);

  std::unique_ptr<Partial> partial_;
};

}  // namespace shoal::journal
