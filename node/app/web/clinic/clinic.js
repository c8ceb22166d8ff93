// The conveniences of a clinic's page. The server checks everything again.
"use strict";
(function () {
  function each(selector, action) {
    Array.prototype.forEach.call(document.querySelectorAll(selector), action);
  }

  each("#upload [type=file]", function (input) {
    input.onchange = function () { input.form.submit(); };
  });
  each("[data-ask]", function (button) {
    button.onclick = function () { return confirm(button.dataset.ask); };
  });
  each("#print", function (button) {
    button.onclick = function () { print(); };
  });

  var form = document.getElementById("typing");
  if (!form) return;
  var question = document.getElementById("usual"), tick = question.querySelector("input"), adopts = {};

  // The clinic's last intervals are offered only for an adult of the same sex.
  function showPatient() {
    var card = /^\d{6}(\d{8})\d\d(\d)[\dxX]$/.exec(form.elements.number.value);
    var today = form.elements.time.defaultValue.slice(0, 10).replace(/-/g, "");
    var age = card ? Math.floor((today - card[1]) / 10000) : -1;
    var sex = card && card[2] % 2 ? "male" : "female";
    var label = form.querySelector("i");
    label.textContent = age < 0 ? "" : label.dataset[sex].replace("#", age);
    each("#typing input[data-male]", function (input) {
      var unit = form.elements[input.name.replace(/reference$/, "unit")];
      var usual = age >= 18 && unit.value === unit.defaultValue && input.dataset[sex + "Usual"];
      var adopted = adopts[input.closest("tbody").dataset.panel] && usual;
      input.defaultValue = age >= 18 && input.dataset[sex] || adopted || ""; // This leaves typed text alone.
      input.placeholder = usual || "";
    });
  }

  function markValue(row) {
    var inputs = row.querySelectorAll("input"), mark = row.querySelector("b");
    var limits = /^([\d.]+) *[-~～–] *([\d.]+)$/.exec(inputs[2].value || inputs[2].placeholder) || [];
    var value = parseFloat(inputs[0].value), low = value < Number(limits[1]);
    mark.className = "ask";
    mark.textContent = (low ? "↓" : "") + (value > Number(limits[2]) ? "↑" : "");
  }

  // Each panel that would print without an interval asks whether the usual ones are the clinic's.
  function askForUsual(panel) {
    question.hidden = !(tick.checked = Boolean(adopts[panel]));
    each("#typing tbody:not([hidden]) input[data-male]", function (input) {
      if (input.placeholder && !input.value) question.hidden = false;
    });
  }

  form.oninput = form.onchange = function (event) {
    if (event && event.target === tick) adopts[form.elements.panel.value] = tick.checked;
    showPatient();
    each("#typing tbody", function (panel, at) { panel.hidden = at !== form.elements.panel.selectedIndex; });
    each("#typing tbody tr:not(.words)", markValue);
    askForUsual(form.elements.panel.value);
  };

  // A form that has come back keeps its intervals as if she had just typed them.
  each("#typing input[data-male]", function (input) {
    if (input.defaultValue) input.value = input.defaultValue;
  });
  if (form.elements.number.value) form.oninput();

  // Enter in the patient's boxes moves on too, because a card reader ends with it.
  each("#typing .fields input", function (input) {
    input.onkeydown = function (event) {
      if (event.keyCode !== 13) return;
      event.preventDefault();
      var boxes = Array.prototype.slice.call(form.querySelectorAll(".fields input, .fields select, tbody:not([hidden]) [name]"));
      boxes[boxes.indexOf(input) + 1].focus();
    };
  });

  // Enter moves to the next result, as in a spreadsheet.
  each("#typing tbody tr:not(.words)", function (row) {
    row.onkeydown = function (event) {
      if (event.keyCode !== 13) return;
      event.preventDefault();
      (row.nextElementSibling || form.querySelector(".acts")).querySelector("input,button").focus();
    };
  });
})();
