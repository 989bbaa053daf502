#include "journal/file/data_file.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "journal/hex.hpp"
#include "journal/record_sums.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::journal {
namespace {

constexpr std::size_t volume_digits = 16;

constexpr std::string_view spare_ending = ".spare";

struct DataName {
  Volume volume;
  std::optional<std::uint64_t> index;  // empty for the lock file
  bool is_spare = false;
};

std::optional<DataName> data_name(std::string_view name) {
  const auto volume = parse_number<std::uint64_t>(name.substr(0, volume_digits), 16);
  if (name.size() < volume_digits || !volume) return std::nullopt;
  DataName found;
  found.volume = Volume{*volume};
  std::string_view rest = name.substr(volume_digits);
  if (rest == ".lock") return found;
  found.is_spare = rest.ends_with(spare_ending);
  if (found.is_spare) rest.remove_suffix(spare_ending.size());
  if (!rest.starts_with('.')) return std::nullopt;
  found.index = parse_number<std::uint64_t>(rest.substr(1), 16);
  return found.index ? std::optional(found) : std::nullopt;
}

}  // namespace

std::string lock_path(Volume volume) {
  return std::string(data_directory) + "/" + hex(volume.value, volume_digits) + ".lock";
}

Result<VolumeLock> try_lock(Storage& storage, Volume volume) {
  auto file = storage.open(lock_path(volume), Access::read_and_write);
  if (!file && file.error().code == ErrorCode::not_found) return VolumeLock{};
  if (!file) return std::move(file).error();
  SHOAL_TRY(is_locked, file.value()->lock());
  return VolumeLock{!is_locked, is_locked ? std::move(file).value() : nullptr};
}

std::string segment_path(Volume volume, std::uint64_t index) {
  return std::string(data_directory) + "/" + hex(volume.value, volume_digits) + "." + hex(index, 6);
}

std::string spare_path(Volume volume, std::uint64_t index) {
  return segment_path(volume, index) + std::string(spare_ending);
}

Result<std::map<Volume, std::vector<std::uint64_t>>> list_volumes(Storage& storage) {
  SHOAL_TRY(names, storage.list(data_directory));
  std::map<Volume, std::vector<std::uint64_t>> volumes;
  for (const std::string& name : names) {
    const std::optional<DataName> found = data_name(name);
    if (!found) continue;
    std::vector<std::uint64_t>& indexes = volumes[found->volume];
    if (found->index && !found->is_spare) indexes.push_back(*found->index);
  }
  return volumes;
}

Result<std::vector<std::uint64_t>> list_spares(Storage& storage, Volume volume) {
  SHOAL_TRY(names, storage.list(data_directory));
  std::vector<std::uint64_t> indexes;
  for (const std::string& name : names) {
    const std::optional<DataName> found = data_name(name);
    if (found && found->is_spare && found->volume == volume) indexes.push_back(*found->index);
  }
  return indexes;
}

DataFile::DataFile(Storage& storage, const JournalId& journal, Volume volume, const DataFileOptions& options)
    : storage_(storage),
      journal_(journal),
      volume_(volume),
      segment_bytes_(options.segment_bytes),
      spare_segments_max_(options.spare_segments_max),
      write_bytes_max_(options.write_bytes_max) {}

Result<std::unique_ptr<DataFile>> DataFile::create(Storage& storage, const JournalId& journal,
                                                   const DataFileOptions& options) {
  for (;;) {
    const Volume volume(options.random());
    auto lock = storage.create(lock_path(volume));
    if (!lock && lock.error().code == ErrorCode::already_exists) continue;
    if (!lock) return std::move(lock).error();
    SHOAL_TRY(locked, lock.value()->lock());
    if (!locked) continue;
    std::unique_ptr<DataFile> file(new DataFile(storage, journal, volume, options));
    file->lock_ = std::move(lock).value();
    SHOAL_TRY(segment, file->make_segment({0, std::nullopt}));
    // Another process may have deleted the volume as unreferenced between the creation of the lock file and
    // the lock.
    SHOAL_TRY(stands, storage.exists(lock_path(volume)));
    if (!stands) continue;
    const Sector head = encode_segment_head({journal, volume, 0, options.segment_bytes, Position(0)});
    SHOAL_TRYV(segment->write_at(0, view_of(head)));
    SHOAL_TRYV(segment->datasync());
    file->current_ = std::move(segment);
    file->end_ = Position(sector_bytes);
    return file;
  }
}

DataFile::SegmentCommand DataFile::request_segment() {
  SegmentCommand command{index_ + 1, std::nullopt};
  if (!spares_.empty()) {
    command.spare = spares_.back();
    spares_.pop_back();
  }
  return command;
}

Result<std::unique_ptr<File>> DataFile::make_segment(const SegmentCommand& command) const {
  const std::string path = segment_path(volume_, command.index);
  if (!command.spare) return make_of_zeros(path);
  return make_of_spare(spare_path(volume_, *command.spare), path);
}

Result<std::unique_ptr<File>> DataFile::make_of_zeros(const std::string& path) const {
  SHOAL_TRY(segment, storage_.create(path));
  auto made = segment->fill_with_zeros(segment_bytes_);
  if (made) made = segment->datasync();
  if (made) made = storage_.sync_directory(data_directory);
  if (!made) {
    // The file is removed, so that a retry can create it again.
    SHOAL_TRYV(storage_.remove(path));
    return std::move(made).error();
  }
  return segment;
}

// The directory is synced before the segment is written. After a power failure, no new data is then found
// under the old name, and a reader of the old segment sees its name disappear before its contents change.
Result<std::unique_ptr<File>> DataFile::make_of_spare(const std::string& spare,
                                                      const std::string& path) const {
  auto made = storage_.rename(spare, path);
  if (made) made = storage_.sync_directory(data_directory);
  if (made) {
    auto segment = storage_.open(path, Access::read_and_write);
    if (segment) return segment;
    made = std::move(segment).error();
  }
  // The file is deleted under both names, and a retry builds the segment from another file.
  SHOAL_TRYV(storage_.remove(spare));
  SHOAL_TRYV(storage_.remove(path));
  return std::move(made).error();
}

std::size_t DataFile::commit_bytes_max() const {
  return std::min<std::uint64_t>(segment_bytes_ - sector_bytes - 2 * commit_head_bytes, commit_bytes_limit);
}

// Space for an empty commit (a mark) is reserved after every commit.
std::uint64_t DataFile::capacity_behind(Position end, std::uint64_t index) const {
  const std::uint64_t left = (index + 1) * segment_bytes_ - end.value;
  return left < 2 * commit_head_bytes ? 0 : left - 2 * commit_head_bytes;
}

Result<void> DataFile::commit(CommitBuffer& buffer, const BesideSync& beside_sync) {
  while (!buffer.is_written()) {
    const CommitBuffer::Piece piece = buffer.next_piece(commit_bytes_max());
    SHOAL_TRY(at, write(piece, piece.is_last ? beside_sync : nullptr));
    buffer.piece_written(piece, at);
  }
  return success();
}

// `bytes` consists of `heads_bytes` of headers followed by the records.
Result<void> DataFile::write_records(File& segment, std::uint64_t at, std::span<char> bytes,
                                     std::size_t heads_bytes, std::uint32_t seed) const {
  std::size_t summed = heads_bytes;
  for (std::size_t written = 0; written < bytes.size(); written = summed) {
    summed += sum_up(bytes.subspan(summed), write_bytes_max_, seed);
    SHOAL_TRYV(segment.write_at(at + written, {&bytes[written], summed - written}));
  }
  return success();
}

void DataFile::write_ahead(CommitBuffer& next, const Place& place) const {
  const CommitBuffer::Piece piece = next.next_piece(place.capacity);
  const std::uint64_t at = place.head.value + commit_head_bytes - place.segment_index * segment_bytes_;
  const std::uint32_t seed = sum_seed(journal_, volume_, place.segment_index);
  const std::span<char> records = piece.with_headroom.subspan(CommitBuffer::headroom);
  if (write_records(*place.segment, at, records, 0, seed)) next.written_beside(place.write);
}

Result<Position> DataFile::write(const CommitBuffer::Piece& piece, const BesideSync& beside_sync) {
  const bool fits_here = piece.bytes <= capacity();
  if (!fits_here && next_ == nullptr) {
    SHOAL_TRY(segment, make_segment(request_segment()));
    next_ = std::move(segment);
  }
  const std::uint64_t index = fits_here ? index_ : index_ + 1;
  const Position head(fits_here ? end_.value : index * segment_bytes_ + sector_bytes);
  const std::uint32_t seed = sum_seed(journal_, volume_, index);
  std::span<char> bytes = piece.with_headroom;
  encode_commit_head({head, static_cast<std::uint32_t>(piece.bytes), piece.records}, seed,
                     bytes.data() + sector_bytes);
  if (fits_here) {
    bytes = bytes.subspan(sector_bytes);
  } else {
    const Sector sector = encode_segment_head({journal_, volume_, index, segment_bytes_, end_});
    std::copy(sector.begin(), sector.end(), bytes.begin());
  }
  const std::uint64_t at = fits_here ? end_.value - index_ * segment_bytes_ : 0;
  File& segment = fits_here ? *current_ : *next_;
  const std::size_t heads_bytes = bytes.size() - piece.bytes;
  // The records were already written during the previous sync if `writes_` is unchanged. Any later attempt,
  // or a failure of that sync, would have changed it.
  const bool is_there = piece.beside_sync == writes_;
  ++writes_;
  if (is_there) {
    SHOAL_TRYV(segment.write_at(at, {bytes.data(), heads_bytes}));
  } else {
    SHOAL_TRYV(write_records(segment, at, bytes, heads_bytes, seed));
  }
  const Position end(head.value + commit_head_bytes + piece.bytes);
  if (beside_sync) {
    const std::uint64_t capacity = std::min<std::uint64_t>(capacity_behind(end, index), commit_bytes_max());
    beside_sync({&segment, index, end, capacity, writes_});
  }
  SHOAL_TRYV(segment.datasync());
  // The state advances only after the sync, so that the same commit can be retried if the disk was full.
  if (!fits_here) {
    current_ = std::move(next_);
    index_ = index;
  }
  end_ = end;
  return head;
}

Result<void> DataFile::mark() {
  std::array<char, commit_head_bytes> head;
  encode_commit_head({end_, 0, 0}, sum_seed(journal_, volume_, index_), head.data());
  return current_->write_at(end_.value - index_ * segment_bytes_, {head.data(), head.size()});
}

Result<void> DataFile::remove_before(Position position) {
  for (; first_index_ < index_ && (first_index_ + 1) * segment_bytes_ <= position.value; ++first_index_) {
    const std::string path = segment_path(volume_, first_index_);
    if (spares_.size() >= spare_segments_max_) {
      SHOAL_TRYV(storage_.remove(path));
      continue;
    }
    SHOAL_TRYV(storage_.rename(path, spare_path(volume_, first_index_)));
    spares_.push_back(first_index_);
  }
  return success();
}

}  // namespace shoal::journal
