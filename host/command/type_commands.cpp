// `shoal type`: resumes a type, publishes its states, and deletes its orphaned rows and erased entities.

#include "host/api/type_jobs.hpp"
#include "host/api/types.hpp"
#include "host/command/arguments.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/long_task.hpp"
#include "host/command/output/entity_text.hpp"
#include "host/command/output/report.hpp"

#include <iostream>

#include "host/process/exit_code.hpp"

namespace shoal::command {

namespace {

void add_type_resume(const Command& command) {
  auto& request = command.state<management::ResumeType>();
  add_entity_type(command, request.type);
  command.flag("--keep-rejecting", request.keep_rejecting,
               "Keep each circuit breaker closed until its shard's next success, however many dead letters "
               "that takes");
  const Client& client = add_client(command);
  command.action([&]() -> Exit {
    SHOAL_TRY(reply, client.call(endpoints::resume_type, request));
    std::cout << client.in_format({"resumed\n"}, reply.json).page;
    const std::string missing = unanswered_text(reply.value.unanswered);
    if (missing.empty()) return process::exit_ok;
    return error(ErrorCode::failed, "{}; circuit breakers may still be open there: run this command again",
                 missing);
  });
}

void add_type_drop_rows(const Command& command) {
  struct Arguments {
    management::DropRows request;
    bool is_confirmed = false;
  };
  auto& arguments = command.state<Arguments>();
  add_entity_type(command, arguments.request.type);
  command.option("collection", arguments.request.collection, "The name of the collection or operator")
      .required();
  command.flag("--yes", arguments.is_confirmed, "Do it; a rollback does not bring the rows back");
  const Client& client = add_client(command);
  command.action([&]() -> Exit {
    if (!arguments.is_confirmed)
      return error(ErrorCode::failed, "nothing was deleted: add --yes to delete these rows permanently");
    SHOAL_TRY(reply, client.call(endpoints::drop_rows, arguments.request));
    std::cout << client.in_format({"deleting: `shoal why` counts the rows that are left\n"}, reply.json).page;
    const std::string missing = unanswered_text(reply.value.unanswered);
    if (missing.empty()) return process::exit_ok;
    return error(ErrorCode::failed, "{}; the rows may stay there: run this command again", missing);
  });
}

using JobEndpoint = management::Endpoint<management::ShardJob, management::ShardJobProgress>;

// Starts the job in each shard, and waits until each has finished or has met an obstacle.
Exit run_type_job(const Client& client, const JobEndpoint& endpoint, const std::string& type,
                  const std::string& done) {
  LongTask task(client);
  std::vector<management::ShardJob> jobs{{{type, 0}}};
  std::uint32_t shard_count = 0;
  std::size_t blocked = 0;
  while (!jobs.empty()) {
    for (management::ShardJob& job : std::exchange(jobs, {})) {
      SHOAL_TRY(reply, task.call(endpoint, job));
      for (shard_count = std::max(shard_count, 1U); shard_count < reply.value.shard_count; ++shard_count)
        jobs.push_back({{type, shard_count}});
      task.set_resume_advice("some shards may not have begun: run this command again");
      job.began = reply.value.began;
      if (!reply.value.obstacle.empty()) {
        ++blocked;
        report(fmt::format("shard {}: {}", job.shard, reply.value.obstacle));
      } else if (!reply.value.is_done) {
        jobs.push_back(job);
      }
    }
    if (jobs.empty() || !jobs.front().began) continue;
    task.progress(fmt::format("waiting for {} of {} shards", jobs.size(), shard_count));
    task.pause();
  }
  if (blocked > 0)
    return error(ErrorCode::failed, "{} of {} shards cannot finish: see 'shoal why'", blocked, shard_count);
  std::cout << client.in_format({done + "\n"}, "{\"" + done + "\":true}").page;
  return process::exit_ok;
}

// `done` is the word that confirms the end.
void add_type_job(const Command& command, const JobEndpoint& endpoint, const std::string& done) {
  auto& path = command.state<management::TypePath>();
  add_entity_type(command, path.type);
  Client& client = add_client(command);
  client.keeps_connection = true;
  command.action([&, done] { return run_type_job(client, endpoint, path.type, done); });
}

}  // namespace

void add_type_commands(const Command& root) {
  const Command type = root.group("type", "Manage entity types");
  add_type_resume(
      type.add("resume", "Close a type's circuit breakers, and end its suspension after crashes"));
  add_type_job(type.add("publish", "Send the current state of every entity to the type's publish sink"),
               endpoints::publish_shard, "published");
  add_type_job(type.add("purge", "Remove the type's erased entities from the journal now"),
               endpoints::purge_shard, "purged");
  add_type_drop_rows(
      type.add("drop-rows", "Delete the rows of a collection that the module no longer declares"));
}

}  // namespace shoal::command
