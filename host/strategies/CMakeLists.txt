shoal_library(shoal_strategies
  SOURCES
    ask_file.cpp
    serve.cpp
    settings_table.cpp
    strategy_pool.cpp
    strategy_process.cpp
    strategy_thread.cpp
  LINKS shoal_modules shoal_process)
target_link_libraries(shoal_strategies PRIVATE nlohmann_json::nlohmann_json spdlog::spdlog)
