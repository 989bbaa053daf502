#pragma once
// Only a type's module tells whether it is durable by default, but a file is validated, and a host decides
// whether it has a journal, before any module is loaded. These functions say what the file alone implies.
// They do no I/O. [any-thread]

#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/config/document_elements.hpp"

namespace shoal::config {

// Returns the type's settings, which are added with their defaults if they are missing.
EntityType& add_settings(Config& config, const std::string& type);

// Makes a type durable if it has no `durability`, and a key that only a durable type can have, such as
// `publish` or a source's `time`. A type without a table gets an element without keys.
void assume_needed_logs(Config& config, std::vector<GivenElement>& elements);

// The same for a document, in which such a type gets the durability "state".
Document with_needed_logs(Document document);

// For a command that loads no module: counts the type as durable unless `file` gives it a durability.
void assume_durable(Config& config, const Document& file, const std::string& type);

// Like `journal_mode`, but counts the types that may turn out to be durable if the host has a place for a
// journal.
std::string journal_mode_of_file(Config config, const std::vector<GivenElement>& elements);

}  // namespace shoal::config
