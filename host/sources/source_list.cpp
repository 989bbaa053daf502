#include "host/sources/source_list.hpp"

#include <algorithm>
#include <utility>

namespace shoal::sources {

// Whether a reopen has taken the source's partitions from the lanes.
bool SourceList::is_dropped(const Source& source) const {
  std::unique_lock lock(source.mutex);
  const std::shared_ptr<const engine::OpenType> type = source.type;
  lock.unlock();
  return type && type != ctx_.lanes->find_type(type->name);
}

std::shared_ptr<Source> SourceList::make(const std::shared_ptr<const config::Config>& config,
                                         const config::Source& settings) {
  auto source = std::make_shared<Source>(ctx_, config, settings, engine::SourceIndex{made_++}, run_);
  // A reopen admits the type again, but before the patterns have been matched.
  const auto open = ctx_.lanes->find_type(settings.type);
  source->is_new_to_journal =
      open && source->is_durable() && (open->definition == source->definition() || !source->patterns.empty());
  return source;
}

bool SourceList::follow() {
  Sources former = current();
  const auto has_dropped = [this](const auto& source) { return is_dropped(*source); };
  if (has_followed() && std::ranges::none_of(former, has_dropped)) return false;
  const auto config = ctx_.current->get();
  if (!keeps_unchanged_) former.clear();
  Sources next;
  for (const config::Source& settings : config->sources) {
    const auto kept = std::ranges::find_if(former, [&](const auto& source) {
      return source->config->name == settings.name && source->config->type == settings.type &&
             source->definition() == config->definition_of(settings.type) && !is_dropped(*source);
    });
    next.push_back(kept == former.end() ? make(config, settings) : *kept);
    if (kept != former.end()) former.erase(kept);
  }
  const std::lock_guard lock(mutex_);
  followed_ = config;
  current_ = std::move(next);
  ending_.insert(ending_.end(), former.begin(), former.end());
  return true;
}

bool SourceList::has_followed() const {
  const auto config = ctx_.current->get();
  const std::lock_guard lock(mutex_);
  return followed_ == config;
}

Sources SourceList::current() const {
  const std::lock_guard lock(mutex_);
  return current_;
}

Sources SourceList::ending() const {
  const std::lock_guard lock(mutex_);
  return ending_;
}

Sources SourceList::all() const {
  const std::lock_guard lock(mutex_);
  Sources all = current_;
  all.insert(all.end(), ending_.begin(), ending_.end());
  return all;
}

std::shared_ptr<Source> SourceList::find(engine::SourceIndex index) const {
  const std::lock_guard lock(mutex_);
  for (const Sources* sources : {&current_, &ending_}) {
    const auto found = std::ranges::find(*sources, index, &Source::index);
    if (found != sources->end()) return *found;
  }
  return nullptr;
}

void SourceList::remove_ended(const Source& source) {
  const std::lock_guard lock(mutex_);
  std::erase_if(ending_, [&source](const auto& one) { return one.get() == &source; });
}

}  // namespace shoal::sources
