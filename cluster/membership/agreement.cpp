#include "cluster/membership/agreement.hpp"

#include "shoal/base/assert.hpp"

namespace shoal::cluster {

void Agreement::begin(const MemberTable& table, std::int64_t now_ms) {
  hash_ = table.view();
  view_ = view_of(table);
  acknowledged_ = Bits(table.members().size());
  is_known_agreed_ = false;
  since_ms_ = now_ms;
}

void Agreement::acknowledge(const MemberTable& table, Uid self) {
  const auto rank = table.rank_of(self);
  SHOAL_ASSERT(rank.has_value());
  acknowledged_.set(*rank);
}

bool Agreement::on_acknowledged(std::uint64_t view, const Bits& acknowledged) {
  return view == hash_ && acknowledged_.add(acknowledged);
}

bool Agreement::on_agreed(std::uint64_t view) {
  if (view != hash_ || is_acknowledged()) return false;
  is_known_agreed_ = true;
  return true;
}

}  // namespace shoal::cluster
