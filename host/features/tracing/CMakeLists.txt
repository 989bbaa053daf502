find_path(PROTOZERO_INCLUDE_DIR protozero/pbf_writer.hpp REQUIRED)

# The code that needs no socket and no thread.
shoal_library(shoal_otlp SOURCES otlp.cpp LINKS shoal_api shoal_process)
target_include_directories(shoal_otlp SYSTEM PRIVATE ${PROTOZERO_INCLUDE_DIR})
target_link_libraries(shoal_otlp PRIVATE nlohmann_json::nlohmann_json)

shoal_library(shoal_tracing SOURCES collector.cpp exporter.cpp LINKS shoal_http shoal_otlp)
