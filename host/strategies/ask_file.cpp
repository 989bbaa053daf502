#include "host/strategies/ask_file.hpp"

#include "host/modules/temporary_directory.hpp"

namespace shoal::strategies {

Result<FileAnswer> ask_file(const FileAsk& ask, const AllocationView& view) {
  SHOAL_TRY(file, modules::read_module_file(ask.file));
  SHOAL_TRY(copies, modules::TemporaryDirectory::make());
  SHOAL_TRY(copy, modules::copy_module_file(file, copies.path()));
  StrategyProcess process({ask.strategy, file.source, copy, ask.module_config}, ask.process);
  const AllocationAnswer started = process.start();
  if (started.fault == AllocationFault::missing) return error(ErrorCode::failed, started.failure);
  if (!started.ok()) return error(ErrorCode::failed, modules::about_file(file.source) + started.failure);
  AllocationAnswer answer = process.ask(ask.settings, view, ask.timeout_ms);
  return FileAnswer{process.name(), std::move(answer), process.take_output()};
}

}  // namespace shoal::strategies
