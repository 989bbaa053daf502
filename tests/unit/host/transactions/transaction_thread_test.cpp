// Goal: a call of librdkafka that never returns neither keeps the host from getting a new producer, nor from
// stopping. Method: a client whose requests block until the test ends.
#include "host/transactions/transaction_thread.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <future>

#include "tests/waiting.hpp"

namespace shoal::transactions {
namespace {

using namespace std::chrono_literals;

TEST(TransactionThread, AbandonsARequestThatDoesNotReturn) {
  std::promise<void> release;
  const auto last_producer = std::make_shared<std::atomic<char>>('0');
  TransactionThread::Options options;
  options.stop_timeout = 1ms;
  options.make_client = [last_producer, released = release.get_future().share()] {
    return [last_producer, released](const Request& request) {
      *last_producer = std::get<InitProducer>(request).transactional_id.back();
      released.wait();
      return Outcome{};
    };
  };
  {
    TransactionThread thread(std::move(options));
    ASSERT_TRUE(comes_true([&] { return *last_producer == '1'; }));
    thread.check(TransactionThread::Clock::now() + 15s);
    EXPECT_TRUE(comes_true([&] { return *last_producer == '2'; }));
  }
  release.set_value();
  EXPECT_TRUE(comes_true([&] { return last_producer.use_count() == 1; })) << "both threads have ended";
}

}  // namespace
}  // namespace shoal::transactions
