#pragma once
// These functions list the fields that deployments, reports and revisions have in common.

#include <string>

#include "cluster/codec.hpp"
#include "host/deployment/deployment.hpp"

namespace shoal::deployment {

// The name of a module or a type.
void name_field(cluster::Codec& codec, std::string& name);
void file_fields(cluster::Codec& codec, File& file);
void message_fields(cluster::Codec& codec, MessageName& name);
void losses_field(cluster::Codec& codec, Losses& losses);
void promotion_fields(cluster::Codec& codec, Promotion& promotion);

}  // namespace shoal::deployment
