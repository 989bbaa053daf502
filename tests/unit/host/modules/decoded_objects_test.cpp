// Goal: a decoded object is destroyed exactly once, with its JSON or with its type. Method: objects that
// count their destructions, also on racing threads.
#include "host/modules/decoded_objects.hpp"

#include <gtest/gtest.h>

#include <thread>

namespace shoal::modules {
namespace {

constexpr shoal_decoder counting_decoder{sizeof(shoal_decoder), 0, nullptr,
                                         [](void* count) { ++*static_cast<std::atomic<int>*>(count); }};

TEST(DecodedObjects, EndWithTheirTypeOrWithTheirCache) {
  std::atomic<int> of_former{0};
  std::atomic<int> of_next{0};
  const auto former = std::make_shared<DecodedObjects>();
  const auto next = std::make_shared<DecodedObjects>();
  {
    DecodedCache cache;
    cache.add(former, counting_decoder, &of_former);
    EXPECT_EQ(cache.find(*former, counting_decoder), &of_former);
    EXPECT_EQ(cache.find(*next, counting_decoder), nullptr);
    former->destroy_all();
    EXPECT_EQ(of_former, 1);
    cache.add(next, counting_decoder, &of_next);
    EXPECT_EQ(former.use_count(), 1) << "the element is reused";
    EXPECT_EQ(cache.find(*next, counting_decoder), &of_next);
  }
  next->destroy_all();
  EXPECT_EQ(of_former, 1);
  EXPECT_EQ(of_next, 1);
}

TEST(DecodedObjects, AreDestroyedOnceWhileCachesAndTypesEndTogether) {
  constexpr int cache_count = 2'000;
  std::atomic<int> destroyed{0};
  const auto registry = std::make_shared<DecodedObjects>();
  auto caches = std::make_unique<std::vector<DecodedCache>>(cache_count);
  const auto decode_all = [&] {
    for (DecodedCache& cache : *caches) cache.add(registry, counting_decoder, &destroyed);
  };
  std::thread other(decode_all);
  decode_all();
  other.join();
  other = std::thread([&] { caches.reset(); });
  registry->destroy_all();
  EXPECT_EQ(destroyed, 2 * cache_count);
  other.join();
  EXPECT_EQ(destroyed, 2 * cache_count);
}

}  // namespace
}  // namespace shoal::modules
