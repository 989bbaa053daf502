#pragma once
// A CapturedTurn holds the bytes that a lane has copied from a watched entity's turn. Decoding the bodies and
// comparing the states is left to `page_of`, which runs on the management thread.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/api/turns.hpp"
#include "shoal/abi/entity.h"
#include "shoal/base/result.hpp"

namespace shoal::management {

struct CapturedBody {
  std::string beginning{};
  std::size_t size = 0;                // of the whole body
  std::optional<shoal_codec> codec{};  // nullopt if it has to be guessed
};

struct CapturedTurn {
  std::uint64_t number = 0;  // counts a watch's turns from 1, including those that were dropped
  EntityTurn shown{};        // without bodies and changes
  CapturedBody body{};
  std::vector<CapturedBody> effect_bodies{};  // one for each effect
  // The module's descriptions of the state, which are not validated. Both are empty if nothing has changed.
  std::string before{};
  std::string after{};
};

// The position after the turn with the number `turn`.
struct TurnCursor {
  std::uint64_t watch = 0;  // 0 for a client's first request
  std::uint64_t turn = 0;
};

// An empty text gives the cursor of a first request. Fails with invalid_argument.
Result<TurnCursor> read_turn_cursor(std::string_view text);

struct TurnsQuery : EntityPath {
  TurnCursor cursor{};
};

// The turns that a watch retains of those after `after`, up to `next`.
struct CapturedTurns {
  std::uint64_t after = 0;
  TurnCursor next{};
  bool was_interrupted = false;
  std::vector<std::shared_ptr<const CapturedTurn>> turns{};
  std::string host{};
};

TurnsPage page_of(const CapturedTurns& captured);

}  // namespace shoal::management
