// The module `least-load`, with the strategy of the same name.

#include "least_load.hpp"

SHOAL_MODULE("least-load", "1.0.0", shoal::strategy<shoal::least_load::LeastLoad>("least-load"))
