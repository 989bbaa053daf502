#pragma once
// These functions encode a shard's retained dead letters for another member, as specified in
// host/http/WIRE.md.

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/kafka/record_sender.hpp"
#include "shoal/base/result.hpp"

namespace shoal::control {

void put_retained(std::string& reply, std::int64_t offset, const kafka::RecordCopy& letter);
Result<std::vector<std::pair<std::int64_t, kafka::RecordCopy>>> decode_retained(std::string_view reply);

}  // namespace shoal::control
