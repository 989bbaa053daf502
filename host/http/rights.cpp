#include "host/http/rights.hpp"

#include <algorithm>

#include "host/api/issue_text.hpp"
#include "shoal/detail/names.hpp"

namespace shoal::management {

Result<Grant> Grant::parse(std::string_view text) {
  if (text == "admin") return Grant{Right::admin};
  if (text == "operate") return Grant{Right::operate};
  if (text == "monitor") return Grant{Right::monitor};
  const std::string_view scope = text.substr(std::min(text.find(':'), text.size() - 1) + 1);
  const std::string type(scope.substr(0, scope.find('/')));
  const std::string message(scope.substr(std::min(type.size() + 1, scope.size())));
  const bool is_whole_type = type.size() == scope.size();
  if (shoal::detail::is_type_name(type)) {
    if (text.starts_with("read:") && is_whole_type) return Grant{Right::read, type};
    if (text.starts_with("call:") && (is_whole_type || shoal::detail::is_message_name(message)))
      return Grant{Right::call, type, message};
  }
  // The text is not quoted, because it may be a token that was pasted in the wrong place.
  return error(ErrorCode::invalid_argument,
               "a right is one of call:TYPE, call:TYPE/MESSAGE, read:TYPE, monitor, operate and admin");
}

std::string Grant::text() const {
  return fmt::format("{}{}{}{}{}", name_of(right_names, right), type.empty() ? "" : ":", type,
                     message.empty() ? "" : "/", message);
}

bool Caller::has_expired() const {
  return expiry && std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()) >= *expiry;
}

std::string Caller::expiry_text() const {
  return expiry ? utc_text(std::chrono::milliseconds(expiry->time_since_epoch()).count()) : "never";
}

bool Caller::has(const Grant& needed) const {
  return needed.right == Right::none || std::ranges::any_of(grants, [&](const Grant& grant) {
           if (grant.right == Right::admin) return true;
           if (grant.right == Right::operate && needed.right == Right::monitor) return true;
           return grant.right == needed.right && grant.type == needed.type &&
                  (grant.message.empty() || needed.message.empty() || grant.message == needed.message);
         });
}

}  // namespace shoal::management
