// The members of testkit::Kit, compiled once for all tests of a project: see dependencies.cmake.

#define SHOAL_DETAIL_COMPILES_TESTKIT
#include "shoal/testkit/kit.hpp"
