"""An Orthanc with synthetic studies, for scenarios in Python."""
import contextlib
import json
import pathlib
import subprocess
import sys

from harness import WORK, serving
from messages import card
from nodes import free_port, run_command


@contextlib.contextmanager
def orthanc(studies, *settings):
    """Yield the DICOMweb address of an archive.  `studies` has the UID of each patient's one slice, and `settings` go to dicom.py."""
    port, folder = free_port(), f"{WORK}/pacs"
    config = {"StorageDirectory": folder, "IndexDirectory": folder, "HttpPort": port, "RemoteAccessAllowed": False, "AuthenticationEnabled": False,
              "DicomServerEnabled": False, "Plugins": ["/usr/share/orthanc/plugins/libOrthancDicomWeb.so"]}
    pathlib.Path(WORK, "pacs.json").write_text(json.dumps(config))
    with serving(port, "Orthanc", "pacs.json", stderr=subprocess.DEVNULL):
        for patient, study in studies.items():
            run_command([sys.executable, "tests/e2e/lib/dicom.py", f"{WORK}/dicom", f"patient=L{patient}", f"birth={card(patient)[6:14]}",
                         f"sex={'FM'[int(card(patient)[16]) % 2]}", f"study={study}", "slices=1", *settings], (0,))
            run_command(["curl", "-sf", "--data-binary", f"@{WORK}/dicom/00001.dcm", f"http://127.0.0.1:{port}/instances"], (0,))
        yield f"http://127.0.0.1:{port}/dicom-web"
