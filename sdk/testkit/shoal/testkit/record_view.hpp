#pragma once
// RecordView presents a delivery as an ABI record, which is valid for the duration of the turn.

#include <cstdint>

#include "shoal/testkit/incarnation.hpp"

namespace shoal::testkit {

struct RecordView {
  RecordView(const Delivery& delivery, TurnRecorder& recorder) : delivery_(&delivery) {
    abi = {sizeof(shoal_record),
           delivery.partition,
           recorder.lend(delivery.topic),
           delivery.offset,
           abi_time(delivery.timestamp),
           recorder.lend(delivery.key),
           recorder.lend(delivery.body),
           this,
           &header,
           recorder.lend(delivery.group),
           {},
           {},
           0,
           SHOAL_TIMING_NONE,
           0,
           0};
  }
  RecordView(const RecordView&) = delete;
  RecordView& operator=(const RecordView&) = delete;

  static shoal_status header(const shoal_record* record, std::uint32_t index, shoal_header* header) {
    const Delivery& delivery = *static_cast<const RecordView*>(record->state)->delivery_;
    if (index >= delivery.headers.size()) return SHOAL_STATUS_NOT_FOUND;
    const HeaderData& data = delivery.headers[index];
    *header = {detail::to_abi(data.name), detail::to_nullable_abi(data.value)};
    return SHOAL_STATUS_OK;
  }

  shoal_record abi{};

 private:
  const Delivery* delivery_;
};

}  // namespace shoal::testkit
