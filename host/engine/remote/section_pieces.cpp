#include "host/engine/remote/section_pieces.hpp"

#include "host/engine/messages/envelope.hpp"
#include "journal/fields.hpp"

namespace shoal::engine {
namespace {

constexpr char piece_marker = '\x82';  // in place of a section's version
constexpr std::size_t piece_lane_at = 1;
constexpr std::size_t piece_total_at = 3;
constexpr std::size_t piece_offset_at = 7;
constexpr std::size_t piece_header_bytes = 11;
constexpr std::size_t section_piece_bytes = HostLink::bytes_max / 2;
constexpr std::size_t joined_section_bytes_max = records_body_bytes_max + HostLink::bytes_max;

}  // namespace

bool SectionPieces::send(HostLink& link, std::uint16_t lane) {
  std::string piece;
  for (; sent_bytes_ < section_.size(); sent_bytes_ += section_piece_bytes) {
    piece.assign(piece_header_bytes, piece_marker);
    journal::store(piece.data() + piece_lane_at, lane);
    journal::store(piece.data() + piece_total_at, static_cast<std::uint32_t>(section_.size()));
    journal::store(piece.data() + piece_offset_at, static_cast<std::uint32_t>(sent_bytes_));
    piece.append(section_, sent_bytes_, section_piece_bytes);
    if (!link.send(piece)) return false;
  }
  std::string().swap(section_);
  sent_bytes_ = 0;
  return true;
}

bool SectionJoiner::is_piece(std::string_view message) {
  return message.size() > piece_header_bytes && message.front() == piece_marker;
}

Result<std::string> SectionJoiner::add(HostIndex from, std::string_view message) {
  const std::pair sender(from, journal::load<std::uint16_t>(message.data() + piece_lane_at));
  const std::size_t total = journal::load<std::uint32_t>(message.data() + piece_total_at);
  const std::size_t offset = journal::load<std::uint32_t>(message.data() + piece_offset_at);
  message.remove_prefix(piece_header_bytes);
  std::string& section = partial_[sender];
  if (offset == 0) section.clear();
  if (total > joined_section_bytes_max || offset != section.size() || offset + message.size() > total) {
    partial_.erase(sender);
    return error(ErrorCode::invalid_argument, "a piece of a section is too large or out of order");
  }
  section += message;
  if (section.size() < total) return std::string();
  return std::move(partial_.extract(sender).mapped());
}

}  // namespace shoal::engine
