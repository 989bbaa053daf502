#pragma once
// ProtoFiles parses and links a Protobuf schema and its imports in a private descriptor pool. It first
// removes what does not affect the encoding, such as custom options and services, since registries accept
// schemas that lack the imports for those.

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>

#include <set>
#include <span>
#include <string>
#include <string_view>

#include "schema.hpp"

namespace shoal::registry::codecs {

namespace pb = google::protobuf;

class ProtoFiles {
 public:
  // Throws SchemaError.
  ProtoFiles(std::string_view text, std::span<const SchemaReference> references);

  // The file whose messages records have: the schema's own, unless that consists of one public import.
  const pb::FileDescriptor& root() const;
  // Whether the parser has added the type for a map or a group. Confluent's message indexes omit these.
  bool is_implied(const pb::Descriptor& type) const { return implied_.contains(type.full_name()); }
  // Every file is linked as proto2, because libprotobuf 3.21 rejects names in proto3 that later versions
  // accept, such as `user_id` beside `userid`.
  bool is_proto3(const pb::FileDescriptor* file) const { return proto3_.contains(file); }

 private:
  const pb::FileDescriptor* link(pb::FileDescriptorProto file, unsigned depth);
  void load(const std::string& name, unsigned depth);

  std::span<const SchemaReference> references_;
  pb::DescriptorPool pool_;
  std::set<const pb::FileDescriptor*> proto3_;
  std::set<std::string> implied_;  // full names
  std::string missing_;            // the names of imports that were replaced by empty files
  const pb::FileDescriptor* root_;
};

}  // namespace shoal::registry::codecs
