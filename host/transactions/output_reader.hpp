#pragma once
// OutputReader reads back what producers have written to the output topics. The functions of this file use it
// to execute the requests of TransactionProtocol that only read. Calls block.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "host/transactions/requests.hpp"
#include "shoal/base/result.hpp"

namespace shoal::transactions {

class OutputReader {
 public:
  enum class Bound : std::uint8_t { start, stable, end };
  enum class Isolation : std::uint8_t { committed, uncommitted };
  struct Range {
    Partition partition;
    Offset first;
    Offset last;
  };
  using Visit = std::function<void(Partition, Offset, std::string_view emit_id)>;

  virtual ~OutputReader() = default;
  // Returns that offset of each partition, or none if the topic does not exist.
  virtual Result<std::vector<Offset>> offsets(const std::string& topic, Bound bound) = 0;
  // Visits the records that have an emit id. Fails with `refused` without the right to read the topic.
  virtual Result<void> scan(const std::string& topic, std::span<const Range> ranges, Isolation isolation,
                            const Visit& visit) = 0;
};

// One topic's failure does not hide the offsets of the others.
Result<void> read_ends(OutputReader& reader, const ReadEnds& request, Outcome& outcome);
// Fills `outcome.found`. Requires: the searched streams' former producers are fenced.
Result<void> search_emits(OutputReader& reader, std::span<const Search> searches, Outcome& outcome);

// The cause and the next step for a partition whose stable offset does not move.
std::string describe_hang(std::string_view bootstrap_servers, std::string_view topic, std::size_t partition,
                          Offset stable);

}  // namespace shoal::transactions
