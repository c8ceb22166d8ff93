// Uploads a drive's files in pieces, so that one large or unreadable file holds up no other.
// The server then names each file that it has not received whole.
"use strict";
(function () {
  var PIECE_BYTES = 4000000, DOWNLOAD_PAUSE_MS = 500;
  var form = document.getElementById("upload");
  var input = form.querySelector("[type=file]"), progress = form.querySelector("progress");

  // A reload must not send the form again, because the server deletes an upload once it is read.
  if (history.replaceState) history.replaceState(null, "", form.action.replace(/\/read$/, ""));

  function finishFile(number) {
    var field = form.appendChild(document.createElement("input"));
    field.type = "hidden";
    field.name = "file";
    field.value = input.files[number].size + " " + input.files[number].name;
    send(number + 1, 0);
  }

  function send(number, offset) {
    var file = input.files[number], body = new FormData(), request = new XMLHttpRequest();
    if (!file) {
      progress.removeAttribute("value");
      return form.submit();
    }
    if (file.size > form.dataset.limit) return finishFile(number);
    progress.value = (number + offset / (file.size + 1)) / input.files.length;
    body.append("proof", form.elements.proof.value);
    body.append("number", number);
    body.append("offset", offset);
    body.append("piece", file.slice(offset, offset + PIECE_BYTES));
    request.open("POST", form.dataset.at);
    request.onloadend = function () {
      if (request.status === 204 && offset + PIECE_BYTES < file.size) send(number, offset + PIECE_BYTES);
      else finishFile(number);
    };
    request.send(body);
  }

  input.onchange = function () {
    var fits = input.files.length <= form.dataset.most;
    form.querySelector("[role=status]").textContent = fits ? "" : form.dataset.tooMany;
    if (!fits) return;
    input.disabled = true;
    progress.hidden = false;
    send(0, 0);
  };

  Array.prototype.forEach.call(document.querySelectorAll("a[download]"), function (link, at) {
    setTimeout(function () { link.click(); }, at * DOWNLOAD_PAUSE_MS);
  });
})();
