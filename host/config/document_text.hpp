#pragma once
// These functions convert between an application's file, its Document, and the Application that a host runs.
// They do no I/O. [any-thread]

#include <string>
#include <string_view>
#include <vector>

#include "host/config/config.hpp"
#include "host/config/document.hpp"
#include "shoal/base/result.hpp"

namespace shoal::config {

// Parses an application's file, which `name` identifies in messages. Each key is validated, and so are the
// rules between keys that need no host. Fails with bad_config, with one located line per problem, also for a
// host's key, a literal secret, or more than `document_bytes_max`. Schema files are read from `directory`.
// Without one, the function does no I/O.
Result<Document> read_document(std::string_view text, const std::string& name,
                               const std::filesystem::path& directory = {});

// Returns a file from which `read_document` makes the same document, except for the names of its modules.
std::string to_toml(const Document& document);

// Whether the document's keys are valid and agree with each other, regardless of any host.
bool is_consistent(const Document& document);

// A reference to a value that a host lacks, or a key that this build does not know. A type is also unresolved
// if one of its sources, the sink to which it publishes, or a type that it reads is.
struct Unresolved {
  Document::Kind kind = Document::Kind::module;
  std::string name;     // of the element
  std::string message;  // names the key and the next step
};

struct Resolved {
  // Lacks the unresolved elements, and the sources of an unresolved type. `revision` and `definitions` are
  // not set.
  Config config;
  std::vector<Unresolved> unresolved;
};

// Combines a document with a host's settings. Fails with bad_config if they contradict each other, as a
// source does on a host without Kafka, or a durable type in a cluster without a journal.
Result<Resolved> resolve(const Document& document, const HostConfig& host);

}  // namespace shoal::config
