#pragma once
// These functions write the defaults that depend on the cluster version (config/former_defaults.hpp) into a
// revision. They do no I/O.

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "host/application/draft.hpp"

namespace shoal::application {

// Whether the change may need the types of its modules.
bool takes_defaults(const Change& change, cluster::Version version);

// The modules of `next` whose types are needed. A missing module that does not change must block no change.
std::set<std::string> modules_to_discover(const Basis& basis, const config::Document& next);

// Like `draft_of`, but the revision and its accepted file get the defaults of `version`. Further errors:
// `refused`, with one line per type whose durability the file must choose.
Result<Draft> draft_with_defaults(const Basis& basis, Change change, const config::Document& given,
                                  const std::map<std::string, Identity>& identities,
                                  const Discovery& discovery, cluster::Version version, std::int64_t unix_ms);

// Returns the revision's document with the defaults that have changed up to `version` written out, also for
// the running types that it does not name.
config::Document with_former_defaults(const Basis& basis, const Revision& revision, cluster::Version version);

// Writes into a host's file the defaults that its sources and sinks got when it was accepted, so that they do
// not count as edits.
config::Document with_accepted_defaults(config::Document file, const Revision& newest);

// Whether a host's file decides a durability that has been open ever since that file was accepted. The texts
// alone cannot tell, because a file accepted at an earlier cluster version has lost its "none".
bool decides_durability(const config::Document& file, const Basis& basis);

// The types whose definition is that of the revision that has made them durable.
std::vector<std::string> newly_durable_types(const History& history, const Wanted& wanted);

}  // namespace shoal::application
