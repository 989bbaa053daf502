#pragma once
// The testkit for allocation strategies. It calls a strategy of a module that is linked into the test
// program, through the same ABI that a host uses. It depends only on the standard library, and works with any
// test framework.
//
//   const shoal::testkit::StrategyKit kit("evenly");
//   const shoal::AllocationAnswer answer = kit.plan(shoal::testkit::saved_view("monday.json"));
//   EXPECT_EQ(shoal::testkit::broken_law_on_random_views(kit), "");

#include "shoal/testkit/laws.hpp"
#include "shoal/testkit/strategy_kit.hpp"
#include "shoal/testkit/views.hpp"
