#pragma once
// These functions validate each key of a configuration against the schema, and append what is wrong to
// `problems`. They do not check the rules between keys (consistency.hpp).

#include <filesystem>
#include <vector>

#include "host/config/consistency.hpp"
#include "host/config/document_elements.hpp"
#include "host/config/document_text.hpp"
#include "host/config/loader.hpp"
#include "host/config/value.hpp"

namespace shoal::config {

struct Reading {
  Loaded loaded;  // without its document
  Places places;
  std::vector<GivenElement> elements;
  std::vector<Unresolved> unresolved;  // only from `read_elements`; they are still in `loaded`
};

// Reads a host's settings and the application beside them. Relative paths start at `base`.
Reading read_host_file(const Table& root, const LoadOptions& options, const std::filesystem::path& base,
                       std::vector<Problem>& problems);

// Reads an application without a host, and so leaves its references unresolved. See `read_document`.
Reading read_application_file(const Table& root, const std::filesystem::path& directory,
                              std::vector<Problem>& problems);

// Reads a document's application for a host. It does no I/O.
Reading read_elements(const Document& document, const HostConfig& host, std::vector<Problem>& problems);

}  // namespace shoal::config
