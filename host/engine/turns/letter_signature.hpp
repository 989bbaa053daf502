#pragma once
// A dead letter in a Kafka topic has an HMAC-SHA-256 (RFC 2104) of its key, its value and its other headers,
// so that a replay can tell it from a record that another producer has written there. [any-thread]

#include <span>
#include <string>
#include <string_view>

#include "host/kafka/record_sender.hpp"
#include "shoal/abi/entity.h"

namespace shoal::engine {

// Returns the value of the header letter_header::signature, in hexadecimal. Headers of that name are ignored.
std::string letter_signature(std::string_view secret, shoal_bytes key, shoal_bytes value,
                             std::span<const shoal_header> headers);
// Whether the record has the signature of one of the secrets.
bool is_signed_letter(const kafka::RecordCopy& record, std::span<const std::string> secrets);

}  // namespace shoal::engine
