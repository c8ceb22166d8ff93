"""Change the format number of a stopped node's store, with LMDB's own library.

usage: store_format.py HOME NUMBER"""
import hashlib
import sys
from ctypes import CDLL, Structure, byref, c_char_p, c_size_t, c_uint, c_void_p


class Value(Structure):
    _fields_ = [("size", c_size_t), ("data", c_char_p)]


def set_format(home, number):
    text = b"huren store %d" % number
    row = hashlib.sha256(b"\0\0\6format" + text).digest()[:8] + text  # as store/row.c checks it
    lmdb, store, txn, table = CDLL("liblmdb.so.0"), c_void_p(), c_void_p(), c_uint()
    assert lmdb.mdb_env_create(byref(store)) == lmdb.mdb_env_set_maxdbs(store, 1) == lmdb.mdb_env_open(store, f"{home}/store".encode(), 0, 0o600) == 0
    assert lmdb.mdb_txn_begin(store, None, 0, byref(txn)) == lmdb.mdb_dbi_open(txn, b"meta", 0, byref(table)) == 0
    assert lmdb.mdb_put(txn, table, byref(Value(6, b"format")), byref(Value(len(row), row)), 0) == lmdb.mdb_txn_commit(txn) == 0
    lmdb.mdb_env_close(store)


if __name__ == "__main__":
    set_format(sys.argv[1], int(sys.argv[2]))
