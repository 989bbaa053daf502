#pragma once
// EntityCalls sends the asks and tells of outside callers to the lanes, which route them to their entities'
// homes. [any-thread]

#include <cstdint>
#include <string>

#include "host/engine/messages/message.hpp"
#include "host/features/calls/foreign_types.hpp"
#include "host/features/calls/routes/call_routes.hpp"
#include "host/services/host_parts.hpp"

namespace shoal::control {

class EntityCalls {
 public:
  // Registers with the host. Requires: the check `modules` is registered.
  explicit EntityCalls(HostParts& host);

  // Unlike ShardDirectory::find_open, this also finds a type that only other members run.
  Result<engine::Catalogue::Entry> find_receiver(const std::string& type) const;
  // See DescribeType.
  Result<management::TypeDescription> describe_type(const std::string& type) const;

 private:
  struct TypedMessage {
    engine::Catalogue::Entry type;
    engine::Message message;
  };

  Result<TypedMessage> make_message(const management::EntityMessage& message) const;
  void ask(const management::EntityMessage& message, management::Callback<management::Reply> done) const;
  void tell(const management::EntityMessage& message, management::Callback<management::Reply> done) const;
  // Sends the message as an ask, which its entity or, for a receipt, that entity's lane answers.
  void await(TypedMessage& made, std::uint32_t timeout_ms,
             management::Callback<management::Reply> done) const;

  HostParts& host_;
  ForeignTypes foreign_types_{host_.config, host_.shards, host_.lanes, host_.types};
};

}  // namespace shoal::control
