#pragma once
// Tells the lanes how far expiry may go, and warns if it is delayed (see README.md).

namespace shoal::control {

struct HostParts;
void add_expiry(HostParts& host);

}  // namespace shoal::control
