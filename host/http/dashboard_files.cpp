#include "host/http/dashboard_files.hpp"

#include <algorithm>

#include "host/http/problem.hpp"

namespace shoal::management {
namespace {

constexpr std::string_view dashboard_root = "/ui/";

// The page may load only this host's files, and may not write HTML except through lit-html's templates.
constexpr std::string_view dashboard_headers =
    "Content-Security-Policy: default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
    "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'; trusted-types lit-html\r\n"
    "Referrer-Policy: no-referrer\r\n";

std::string_view path_of(const Request& request) {
  return std::string_view(request.target).substr(0, request.target.find('?'));
}

const char* media_type_of(std::string_view path) {
  if (path.ends_with(".html")) return "text/html; charset=utf-8";
  if (path.ends_with(".js")) return "text/javascript; charset=utf-8";
  if (path.ends_with(".css")) return "text/css; charset=utf-8";
  return path.ends_with(".svg") ? "image/svg+xml" : "text/plain; charset=utf-8";
}

}  // namespace

bool is_for_dashboard(const Request& request) {
  const std::string_view path = path_of(request);
  return (request.method == "GET" || request.method == "HEAD") &&
         (path == "/" || path == "/ui" || path.starts_with(dashboard_root));
}

Response dashboard_response(const Request& request) {
  std::string_view path = path_of(request);
  // The location is relative, so that a reverse proxy may add a prefix.
  if (!path.starts_with(dashboard_root)) return {302, {}, {}, {}, {}, "Location: ui/\r\n"};
  path = path == dashboard_root ? "index.html" : path.substr(dashboard_root.size());
  const std::span<const DashboardFile> files = dashboard_files();
  const auto file = std::ranges::find(files, path, &DashboardFile::path);
  if (file == files.end())
    return problem(error(ErrorCode::not_found, "the dashboard has no such file"), request.target);
  Response response{200, media_type_of(path),           {}, std::string(file->bytes),
                    {},  std::string(dashboard_headers)};
  if (file->is_gzipped) response.headers += "Content-Encoding: gzip\r\n";
  return response;
}

}  // namespace shoal::management
