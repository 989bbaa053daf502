#include "host/transactions/output_offsets.hpp"

#include <algorithm>
#include <utility>

#include "journal/fields.hpp"

namespace shoal::transactions {

void raise(OutputOffsets& offsets, const std::string& topic, Partition partition, Offset offset) {
  std::vector<Offset>& of_topic = offsets[topic];
  const auto at = static_cast<std::size_t>(partition.value);
  of_topic.resize(std::max(of_topic.size(), at + 1), Offset{-1});
  of_topic[at] = std::max(of_topic[at], offset);
}

std::int64_t distance(const OutputOffsets& from, const OutputOffsets& to) {
  std::int64_t sum = 0;
  for (const auto& [topic, offsets] : to) {
    const auto earlier = from.find(topic);
    if (earlier == from.end() || earlier->second.size() != offsets.size()) return INT64_MAX;
    for (std::size_t at = 0; at < offsets.size(); ++at) {
      if (offsets[at] < earlier->second[at]) return INT64_MAX;
      sum += offsets[at].value - earlier->second[at].value;
    }
  }
  return sum;
}

std::string encode_offsets(const OutputOffsets& offsets) {
  const auto put = [&offsets](auto sink) {
    sink.put(offsets.size());
    for (const auto& [topic, of_topic] : offsets) {
      journal::put_text(sink, topic);
      sink.put(of_topic.size());
      for (const Offset offset : of_topic) journal::put_signed(sink, offset.value);
    }
    return sink;
  };
  std::string bytes(put(journal::FieldSize()).bytes(), '\0');
  put(journal::FieldWriter(bytes.data()));
  return bytes;
}

SharedOffsets decode_offsets(std::string_view bytes) {
  OutputOffsets offsets;
  journal::FieldReader reader(bytes);
  for (std::size_t topics = reader.count(); topics > 0; --topics) {
    std::vector<Offset>& of_topic = offsets[std::string(reader.text())];
    for (std::size_t left = reader.count(); left > 0; --left) of_topic.emplace_back(reader.signed_number());
  }
  return reader.ok() ? std::make_shared<OutputOffsets>(std::move(offsets)) : nullptr;
}

}  // namespace shoal::transactions
