# `shoal entity watch` shows every kind of turn, and follows its entity through a cluster.
shoal_add_module(watched SOURCES watched_module.cpp LINKS shoal::json shoal::msgpack)
shoal_process_tests(watch SUBJECTS turns cluster TIMEOUT 400
  ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_WATCHED_MODULE=$<TARGET_FILE:watched>)
