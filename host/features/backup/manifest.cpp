#include "host/features/backup/manifest.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <set>
#include <utility>

#include "journal/application_type.hpp"
#include "journal/crc32c.hpp"
#include "journal/fields.hpp"

namespace shoal::backup {
namespace {

using journal::FieldReader;
using journal::put_signed;
using journal::put_text;

constexpr std::string_view manifest_magic = "shoalexp";
constexpr std::size_t manifest_version_at = 8;
constexpr std::size_t manifest_crc_at = 12;
constexpr std::size_t manifest_fields_at = 16;
constexpr std::size_t name_bytes_max = 249;  // as for a Kafka topic
constexpr std::uint32_t shard_count_max = 1U << 20;
constexpr std::uint64_t sequence_max = std::uint64_t{1} << 62;

template <class Sink>
void put_fields(Sink& sink, const Manifest& manifest) {
  put_text(sink, manifest.id);
  put_signed(sink, manifest.created_ms);
  put_text(sink, manifest.kafka_cluster);
  sink.put(manifest.types.size());
  for (const journal::JournalType& type : manifest.types) {
    put_text(sink, type.name);
    sink.put(type.shards);
    put_text(sink, journal::text_of(type.writer));
  }
  sink.put(manifest.logs.size());
  for (const ExportedLog& log : manifest.logs) {
    put_text(sink, log.type);
    sink.put(log.shard.value);
    sink.put(log.first.value);
    sink.put(log.records);
    sink.put(log.bytes);
    sink.put(log.crc);
  }
  sink.put(manifest.bookmarks.size());
  for (const Bookmark& bookmark : manifest.bookmarks) {
    put_text(sink, bookmark.type);
    put_text(sink, bookmark.topic);
    sink.put(static_cast<std::uint64_t>(bookmark.partition.value));
    sink.put(bookmark.shard ? bookmark.shard->value + 1 : 0);
    put_signed(sink, bookmark.next.value);
    put_signed(sink, bookmark.anchor.offset.value);
    put_signed(sink, bookmark.anchor.timestamp_ms);
    sink.put(bookmark.anchor.crc);
    sink.put(bookmark.finished_ahead);
    put_text(sink, bookmark.offsets_name);
  }
  if (!manifest.revision) return;
  sink.put(manifest.revision->number);
  sink.put(manifest.revision->modules.size());
  for (const ExportedRevision::Module& module : manifest.revision->modules) {
    put_text(sink, module.name);
    put_text(sink, module.version);
    put_text(sink, module.sha256);
    sink.put(module.is_included ? 1 : 0);
  }
}

// One flipped bit would turn version 3 into another supported one.
std::uint32_t manifest_checksum(std::string_view fields, cluster::Version version) {
  return journal::crc32c(fields, version >= 3 ? version : 0);
}

// Names become parts of paths, and are printed.
std::string read_name(FieldReader& reader) {
  const std::string_view name = reader.text();
  const auto is_plain = [](char letter) { return letter > ' ' && letter <= '~' && letter != '/'; };
  if (name.empty() || name.size() > name_bytes_max || !std::ranges::all_of(name, is_plain) || name == "." ||
      name == "..")
    reader.fail();
  return reader.ok() ? std::string(name) : "";
}

journal::JournalType read_type(FieldReader& reader) {
  journal::JournalType type{read_name(reader), reader.number_of<std::uint32_t>()};
  const std::string_view writer = reader.text();
  if (type.name == journal::application_type && type.shards != journal::application_shards) reader.fail();
  if (!journal::holds_user_data(type.name) || type.shards == 0 || type.shards > shard_count_max ||
      writer.size() > journal::writer_text_bytes_max)
    reader.fail();
  if (reader.ok()) type.writer = journal::writer_in(writer);
  return type;
}

ExportedLog read_log(FieldReader& reader) {
  ExportedLog log{read_name(reader), ShardId{reader.number_of<std::uint32_t>()}};
  log.first.value = reader.number();
  log.records = reader.number();
  log.bytes = reader.number();
  log.crc = reader.number_of<std::uint32_t>();
  if (log.first.value == 0 || log.first.value > sequence_max || log.records == 0 ||
      log.records > sequence_max)
    reader.fail();
  return log;
}

Bookmark read_bookmark(FieldReader& reader) {
  Bookmark bookmark;
  bookmark.type = read_name(reader);
  bookmark.topic = read_name(reader);
  const std::uint64_t partition = reader.number();
  bookmark.partition.value = static_cast<std::int32_t>(partition);
  if (const auto shard = reader.number_of<std::uint32_t>(); shard > 0) bookmark.shard = ShardId{shard - 1};
  bookmark.next.value = reader.signed_number();
  bookmark.anchor.offset.value = reader.signed_number();
  bookmark.anchor.timestamp_ms = reader.signed_number();
  bookmark.anchor.crc = reader.number_of<std::uint32_t>();
  bookmark.finished_ahead = reader.number();
  bookmark.offsets_name = reader.text();
  if (partition > std::numeric_limits<std::int32_t>::max() || bookmark.next.value < 0) reader.fail();
  return bookmark;
}

ExportedRevision::Module read_module(FieldReader& reader) {
  return {std::string(reader.text()), std::string(reader.text()), std::string(reader.text()),
          reader.number() != 0};
}

// Nothing is reserved in advance, so memory grows only with the input that has been read.
template <class Item>
void read_list(FieldReader& reader, std::vector<Item>& items, Item (*read_item)(FieldReader&)) {
  for (std::size_t left = reader.count(); left > 0 && reader.ok(); --left) items.push_back(read_item(reader));
}

bool is_consistent(const Manifest& manifest) {
  std::map<journal::TypeNumber, const journal::JournalType*> types;
  for (const journal::JournalType& type : manifest.types) {
    if (!types.emplace(journal::type_number(type.name), &type).second) return false;
  }
  std::set<std::pair<std::string_view, ShardId>> shards;
  for (const ExportedLog& log : manifest.logs) {
    const auto type = types.find(journal::type_number(log.type));
    if (type == types.end() || type->second->name != log.type || log.shard.value >= type->second->shards ||
        !shards.emplace(log.type, log.shard).second)
      return false;
  }
  return std::ranges::all_of(manifest.bookmarks, [&shards](const Bookmark& bookmark) {
    return !bookmark.shard || shards.contains({bookmark.type, *bookmark.shard});
  });
}

}  // namespace

std::string encode(const Manifest& manifest) {
  journal::FieldSize size;
  put_fields(size, manifest);
  std::string bytes(manifest_magic);
  bytes.resize(manifest_fields_at + size.bytes());
  journal::FieldWriter writer(bytes.data() + manifest_fields_at);
  put_fields(writer, manifest);
  journal::store(bytes.data() + manifest_version_at, manifest.cluster_version);
  journal::store(
      bytes.data() + manifest_crc_at,
      manifest_checksum(std::string_view(bytes).substr(manifest_fields_at), manifest.cluster_version));
  return bytes;
}

Result<Manifest> decode_manifest(std::string_view bytes) {
  if (bytes.size() < manifest_fields_at || bytes.size() > manifest_bytes_max ||
      !bytes.starts_with(manifest_magic))
    return error(ErrorCode::refused, "it is not the manifest of an export");
  const auto version = journal::load<cluster::Version>(bytes.data() + manifest_version_at);
  if (const Result<void> opened = cluster::this_build().check_can_open(version, "it"); !opened)
    return error(ErrorCode::refused, opened.error().message);
  const std::string_view fields = bytes.substr(manifest_fields_at);
  if (journal::load<std::uint32_t>(bytes.data() + manifest_crc_at) != manifest_checksum(fields, version))
    return error(ErrorCode::refused, "its checksum does not match");
  FieldReader reader(fields);
  Manifest manifest{read_name(reader), reader.signed_number()};
  manifest.cluster_version = version;
  manifest.kafka_cluster = reader.text();
  read_list(reader, manifest.types, read_type);
  read_list(reader, manifest.logs, read_log);
  read_list(reader, manifest.bookmarks, read_bookmark);
  if (!reader.at_end()) {
    manifest.revision = ExportedRevision{reader.number()};
    read_list(reader, manifest.revision->modules, read_module);
  }
  if (version == 0 || !reader.ok() || !reader.at_end() || !is_consistent(manifest))
    return error(ErrorCode::refused, "its contents are malformed");
  return manifest;
}

}  // namespace shoal::backup
