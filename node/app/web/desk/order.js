/* Keeps the label of an order's main button true to the choices, as order_buttons.c writes it. */
(function () {
    var button = document.getElementById("confirm");
    function count(selector) {
        return document.querySelectorAll(selector).length;
    }
    function isUnanswered(element) {
        return element.querySelector("[name^=choice]:checked") === null;
    }
    function label(accepted) {
        if (accepted === 0) {
            var asking = ".cells:not(.optional)";
            return count(".take ~ " + asking) > count(".redo:checked ~ " + asking) ? "confirms" : "keeps";
        }
        return (count("[data-stays]:checked") > 0 ? "accepts" : "drops") + (accepted === 1 ? "-one" : "");
    }
    function update() {
        var accepted = count(".line > [value=accept]:checked");
        var open = Array.prototype.filter.call(document.querySelectorAll("[data-needed]"), isUnanswered).length;
        if (open > 0) {
            button.setAttribute("data-open", "");
            button.textContent = button.getAttribute("data-asks").replace("#", open);
        } else {
            button.removeAttribute("data-open");
            button.textContent = button.getAttribute("data-" + label(accepted)).replace("#", accepted);
        }
    }
    document.addEventListener("change", update);
    /* A browser restores the choices of a page that it shows again. */
    window.addEventListener("pageshow", update);
})();
