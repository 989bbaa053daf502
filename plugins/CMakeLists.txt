add_subdirectory(aircraft)
target_link_libraries(aircraft PRIVATE shoal_options)
add_subdirectory(airport)
target_link_libraries(airport PRIVATE shoal_options)
add_subdirectory(connected-car)
target_link_libraries(connected-car PRIVATE shoal_options)
add_subdirectory(http)
target_link_libraries(http PRIVATE shoal_options)
add_subdirectory(least-load)
target_link_libraries(least-load PRIVATE shoal_options)
add_subdirectory(nexmark)
target_link_libraries(nexmark PRIVATE shoal_options)
add_subdirectory(order-lookup)
target_link_libraries(order-lookup PRIVATE shoal_options)
add_subdirectory(shopping-cart)
target_link_libraries(shopping-cart PRIVATE shoal_options)
add_subdirectory(stream-patterns)
target_link_libraries(stream-patterns PRIVATE shoal_options)
add_subdirectory(topic)
target_link_libraries(topic PRIVATE shoal_options)
add_subdirectory(word-count)
target_link_libraries(word-count PRIVATE shoal_options)

if(SHOAL_REGISTRY)
  add_subdirectory(registry)
  target_link_libraries(registry PRIVATE shoal_options)
  install(TARGETS registry DESTINATION lib/shoal/modules COMPONENT modules)
endif()

find_library(XGBOOST_LIBRARY xgboost)
find_program(XGBOOST_PROGRAM xgboost)
if(XGBOOST_LIBRARY AND XGBOOST_PROGRAM AND NOT SHOAL_SANITIZER)
  set(MODEL ${CMAKE_CURRENT_BINARY_DIR}/model.json)
  add_custom_command(OUTPUT ${MODEL} DEPENDS model-serving/train.py
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/model-serving/train.py
            ${PROJECT_SOURCE_DIR}/tests/data/flights-2013.csv.gz ${MODEL})
  add_custom_target(model-serving-model DEPENDS ${MODEL})
  add_subdirectory(model-serving)
  add_dependencies(model-serving_inputs model-serving-model)
  target_link_libraries(model-serving PRIVATE shoal_options)
endif()

# aircraft-1.1.so, with which the demo replaces `aircraft`: the same source after these edits.
file(READ aircraft/aircraft.cpp source)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS aircraft/aircraft.cpp)
string(REPLACE "SHOAL_FIELDS(Aircraft," "std::optional<std::string> last_flight;
  SHOAL_FIELDS(Aircraft," source "${source}")
string(REPLACE " longest_delay_minutes)" " longest_delay_minutes, last_flight)" source "${source}")
string(REPLACE "++flights;" "++flights;
    last_flight = flight.time_hour;" source "${source}")
string(REPLACE "1.0.0" "1.1.0" source "${source}")
file(CONFIGURE OUTPUT aircraft-1.1.cpp CONTENT "${source}" @ONLY)
shoal_add_module(aircraft-1.1 SOURCES ${CMAKE_CURRENT_BINARY_DIR}/aircraft-1.1.cpp LINKS shoal::json)
target_link_libraries(aircraft-1.1 PRIVATE shoal_options)

install(TARGETS aircraft aircraft-1.1 airport connected-car http least-load order-lookup shopping-cart
                stream-patterns topic word-count
        DESTINATION lib/shoal/modules COMPONENT modules)
