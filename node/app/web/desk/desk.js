/* The page of a decided order tells the HIS that embeds it.  The messages name no patient, so
 * any parent may read them.  They are strings, because IE11 passes no objects between windows. */
(function () {
    var host = window.parent !== window ? window.parent : window.opener;
    var back = document.getElementById("back");
    function tell(message) {
        if (host) {
            host.postMessage(message, "*");
        }
    }
    /* The Clipboard API needs HTTPS, which many hospitals' networks lack. */
    document.getElementById("copy").onclick = function () {
        document.getElementById("record").select();
        if (document.execCommand("copy")) {
            this.textContent = this.getAttribute("data-done");
        }
    };
    if (!back) {
        return;
    }
    /* A CDS Hooks client closes the page on any message, before she has read what to change. */
    if (!document.getElementById("stays-open")) {
        tell("huren:done");
    }
    back.onclick = function () {
        tell("huren:close");
        if (!back.href && window.parent === window) {
            window.close();
        }
    };
})();
