#include "host/loading/sink_writers.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <filesystem>

namespace shoal::control {

namespace {

constexpr std::chrono::milliseconds writer_backoff_min{250};
constexpr std::chrono::seconds writer_backoff_max{5};

// The keys or the values of a sink, if a module's format writes them.
struct WrittenPart {
  std::string format;
  modules::FormatWriter::Options options;
};

std::vector<WrittenPart> written_parts(const config::Sink& sink) {
  std::vector<WrittenPart> parts;
  const auto add = [&](shoal_record_part part, const config::Sink::Encoding& encoding) {
    const std::string name = std::filesystem::path(encoding.schema_file).filename();
    parts.push_back({encoding.format, {sink.topic, part, encoding.subject, name, encoding.schema}});
  };
  if (!kafka::built_in_key_format(sink.key.format)) add(SHOAL_RECORD_KEY, sink.key);
  if (!sink.value.format.empty()) add(SHOAL_RECORD_VALUE, sink.value);
  return parts;
}

Error writer_error(const config::Sink& sink, const WrittenPart& part, const Error& why) {
  return error(why.code, "sink '{}' cannot write its {} in format {}: {}", sink.name,
               part.options.part == SHOAL_RECORD_KEY ? "keys" : "values", part.format, why.message);
}

bool has_replaced_writer(const engine::SinkFormat& format, const modules::FormatTable& formats) {
  const auto is_replaced = [&](const auto& writer) {
    return writer && writer->format() != formats.find(writer->format()->name);
  };
  return is_replaced(format.key) || is_replaced(format.value);
}

}  // namespace

Result<engine::SinkFormat> open_writers(const config::Sink& sink, const modules::FormatTable& formats) {
  engine::SinkFormat opened{
      .built_in_key = kafka::built_in_key_format(sink.key.format).value_or(kafka::KeyFormat::string)};
  for (const WrittenPart& part : written_parts(sink)) {
    const auto format = formats.find(part.format);
    const auto writer = format ? modules::FormatWriter::open(format, part.options)
                               : error(ErrorCode::not_found, "no loaded module provides that format");
    if (!writer) return writer_error(sink, part, writer.error());
    (part.options.part == SHOAL_RECORD_KEY ? opened.key : opened.value) = writer.value();
  }
  return opened;
}

Result<void> check_writers(const config::Sink& sink, const modules::Formats& formats) {
  for (WrittenPart& part : written_parts(sink)) {
    const auto format = std::ranges::find(formats, part.format, &modules::Format::name);
    if (format == formats.end()) continue;
    part.options.is_check_only = true;
    const auto writer = modules::FormatWriter::open(*format, part.options);
    if (!writer) return writer_error(sink, part, writer.error());
  }
  return success();
}

SinkWriters::Entry* SinkWriters::find(const config::Sink& sink) const {
  const auto found = std::ranges::find(entries_, sink, &Entry::sink);
  return found == entries_.end() ? nullptr : found->get();
}

void SinkWriters::want(const Sinks& current, const Sinks& newest) {
  for (const Sinks* sinks : {&current, &newest}) {
    for (const config::Sink& sink : *sinks) {
      if (find(sink) == nullptr && !written_parts(sink).empty())
        entries_.push_back(std::make_shared<Entry>(Entry{sink}));
    }
  }
  for (const auto& entry : entries_) {
    entry->is_newest = std::ranges::count(newest, entry->sink) > 0;
    entry->is_wanted = entry->is_newest || std::ranges::count(current, entry->sink) > 0;
  }
}

void SinkWriters::refresh() { ++round_; }

bool SinkWriters::poll(Clock::time_point now, const Sinks& running) {
  now_ = now;
  std::erase_if(entries_, [&](const auto& entry) {
    return !entry->is_wanted && std::ranges::count(running, entry->sink) == 0;
  });
  thread_.poll();
  if (thread_.job_count() > 0) return std::exchange(has_changed_, false);
  const bool has_new_formats = std::exchange(formats_version_, formats_.version()) != formats_.version();
  for (const auto& entry : entries_) {
    const engine::SinkFormat& format = entry->format;
    const bool is_due = entry->tried_round != round_ || (!entry->failure.empty() && now >= entry->retry_at) ||
                        (has_new_formats && (!format.is_open || has_replaced_writer(format, formats_)));
    if (!entry->is_wanted || !is_due) continue;
    thread_.put("", [this, entry, round = round_] {
      return [this, entry, round, opened = open_writers(entry->sink, formats_)] {
        entry->tried_round = round;
        finish(*entry, opened);
      };
    });
  }
  return std::exchange(has_changed_, false);
}

void SinkWriters::finish(Entry& entry, const Result<engine::SinkFormat>& opened) {
  if (opened) {
    spdlog::info("sink '{}' has opened its format", entry.sink.name);
    entry.format = opened.value();
    entry.failure.clear();
    entry.backoff = {};
    has_changed_ = true;
    return;
  }
  // Every format is missing while a host starts.
  if (opened.error().code != ErrorCode::not_found && entry.backoff < writer_backoff_max)
    spdlog::warn("{}; retrying", opened.error().message);
  entry.failure = opened.error().message;
  entry.backoff = std::clamp<Clock::duration>(2 * entry.backoff, writer_backoff_min, writer_backoff_max);
  entry.retry_at = now_ + entry.backoff;
}

engine::SinkFormat SinkWriters::format_of(const config::Sink& sink) const {
  if (written_parts(sink).empty()) return {.built_in_key = *kafka::built_in_key_format(sink.key.format)};
  const Entry* entry = find(sink);
  return entry != nullptr ? entry->format : engine::SinkFormat{.is_open = false};
}

std::string SinkWriters::Entry::obstacle() const {
  return failure.empty() ? fmt::format("sink '{}' is opening its format", sink.name) : failure;
}

std::string SinkWriters::waits_for() const {
  for (const auto& entry : entries_) {
    const bool awaits_attempt = entry->tried_round != round_ ||
                                (entry->failure.empty() && has_replaced_writer(entry->format, formats_));
    if (entry->is_newest && (!entry->format.is_open || awaits_attempt)) return entry->obstacle();
  }
  return "";
}

std::vector<std::string> SinkWriters::failures() const {
  std::vector<std::string> all;
  for (const auto& entry : entries_) {
    if (entry->is_wanted && !entry->failure.empty()) all.push_back(entry->failure);
  }
  return all;
}

}  // namespace shoal::control
