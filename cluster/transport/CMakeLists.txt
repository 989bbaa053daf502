# CMake 3.25 caches other flags than its first lookup returns, which would cause a rebuild. Look again.
unset(CPPZMQ_FOUND CACHE)
pkg_check_modules(CPPZMQ REQUIRED IMPORTED_TARGET GLOBAL cppzmq)
pkg_check_modules(LIBSODIUM REQUIRED IMPORTED_TARGET libsodium)

# What needs no socket: for the fuzz targets.
shoal_library(shoal_transport_frames
  SOURCES frame.cpp hello.cpp outbox.cpp session.cpp)

shoal_library(shoal_transport_keys
  SOURCES allow_list.cpp key_file.cpp keys.cpp shared_key.cpp socket_peer.cpp)
target_link_libraries(shoal_transport_keys PRIVATE PkgConfig::LIBSODIUM)

shoal_library(shoal_transport
  SOURCES admission.cpp counters.cpp link.cpp peer.cpp poller.cpp receiver.cpp resolver.cpp send_queue.cpp
          transport.cpp transport_loop.cpp zeromq.cpp
  LINKS shoal_transport_frames shoal_transport_keys Threads::Threads)
target_include_directories(shoal_transport SYSTEM PUBLIC ${MOODYCAMEL_INCLUDE_DIR})
target_link_libraries(shoal_transport PRIVATE PkgConfig::CPPZMQ)
