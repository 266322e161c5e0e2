# Source this before cargo: it points cargo to a RocksDB library, so that cargo does not compile one for each profile.
#
# It gets the library from .dev/rocksdb.sh, unless ROCKSDB_LIB_DIR already names one of yours. If that fails, so does
# this file. With VS_ROCKSDB=source the library is always the static one, which installed programs need.
if [ -z "${ROCKSDB_LIB_DIR:-}" ] || { [ "${VS_ROCKSDB:-}" = source ] && [ -z "${ROCKSDB_STATIC:-}" ]; }; then
  ROCKSDB_LIB_DIR=$(.dev/rocksdb.sh) || return 1
  export ROCKSDB_LIB_DIR
  if [ ! -e "$ROCKSDB_LIB_DIR/librocksdb.so" ]; then
    export ROCKSDB_STATIC=1
  fi
fi
