// A HIS client for .NET Framework 4.5 or Mono. The manual's page connect.md says how to build and run it.
using System;
using System.IO;
using System.Linq;
using System.Net;
using System.Runtime.Serialization.Json;
using System.Text;
using System.Threading;
using System.Xml;
using System.Xml.Linq;

static class Huren {
  static string url = Environment.GetEnvironmentVariable("HUREN_URL");
  static string token = Environment.GetEnvironmentVariable("HUREN_TOKEN");
  const string AsWritten = "order as written, without a record";

  static void Main(string[] a) {
    ServicePointManager.SecurityProtocol |= SecurityProtocolType.Tls12;
    if (a[0] == "launch") {
      // After any change, send the whole order as the physician wrote it,
      // with the same person and visit, and keep only the new page.
      XElement page = Call("launch", M("patient", a[1]),
          new XElement("peek", new XAttribute("type", "boolean"), true),
          M("encounter", "outpatient"), // or inpatient, or emergency
          new XElement("items", new XAttribute("type", "array"),
              a.Skip(2).Select(item => M("item", item))),
          M("person", "D1024"), M("department", "03"),
          M("encounter_id", "V77"), M("purpose", "order"),
          M("basis", "consent"), M("consent_how", "written"),
          M("consent_at", DateTime.UtcNow.ToString("s") + "Z"));
      if (Get(page, "interrupt") == "false")
        Print("nothing to show", Get(page, "page"));
      else Print("open", Get(page, "url"), Get(page, "page"));
    } else if (a[0] == "orders") {
      XElement o;
      try {
        o = Call("orders", M("page", a[1]));
      } catch (Exception e) {
        Print(e.Message.StartsWith("HTTP 404") ? "launch again" : AsWritten);
        throw;
      }
      Print("settled", Get(o, "settled"));
      if (Get(o, "interrupt") == "true") Print("launch again");
      if (Get(o, "settled") != "true") {
        Print(AsWritten);
        return;
      }
      foreach (XElement line in o.Elements("lines").Elements()) {
        Print(Get(line, "action"), Get(line, "given"));
        foreach (XElement p in line.Elements("parts").Elements())
          Print("+", Get(p, "name"));
      }
      Print(Get(o, "record")); // It replaces the earlier text.
    } else if (a[0] == "recall") {
      XElement rows = Call("recall", M("cursor", a[1]));
      foreach (XElement row in rows.Elements()) {
        foreach (XElement u in row.Elements("uses").Elements())
          Print("tell", Get(u, "person"), Get(u, "encounter"),
              Get(u, "item"), Get(u, "state"),
              Get(u, "decided"), Get(u, "seen"));
        if (Get(row, "decisions_lost_until") != null)
          Print("ask", Get(row, "name"), Get(row, "leaf"));
        if (Get(row, "cursor") != null)
          Print("cursor", Get(row, "cursor"));
      }
    } else if (a[0] == "read") {
      Call("outcome", M("decision", a[1]), M("seen", a[2]),
          M("what", "read"), M("person", "D1024"));
    } else throw new ArgumentException(a[0]);
  }

  static XElement Call(string name, params XElement[] members) {
    return Post(name, members, true);
  }

  static XElement Post(string name, XElement[] members, bool mayRetry) {
    var c = (HttpWebRequest)WebRequest.Create(url + "/api/v1/" + name);
    c.Method = "POST";
    c.Timeout = 30000;
    c.Headers["Authorization"] = "Bearer " + token;
    c.ContentType = "application/json; charset=utf-8";
    c.Accept = "application/json";
    using (var json = JsonReaderWriterFactory.CreateJsonWriter(
        c.GetRequestStream(), new UTF8Encoding(false), true))
      new XElement("root", new XAttribute("type", "object"), members)
          .WriteTo(json);
    try {
      using (WebResponse answer = c.GetResponse())
        return XElement.Load(JsonReaderWriterFactory.CreateJsonReader(
            answer.GetResponseStream(), XmlDictionaryReaderQuotas.Max));
    } catch (WebException e) {
      if (e.Response == null) throw;
      using (var answer = (HttpWebResponse)e.Response) {
        int status = (int)answer.StatusCode;
        int waitSeconds = int.Parse(answer.Headers["Retry-After"] ?? "5");
        if (!mayRetry || (status != 429 && status != 503) || waitSeconds > 30)
          throw new IOException("HTTP " + status +
              new StreamReader(answer.GetResponseStream()).ReadToEnd());
        Thread.Sleep(1000 * waitSeconds);
      }
      return Post(name, members, false);
    }
  }

  static XElement M(string k, string v) { return new XElement(k, v); }
  static string Get(XElement o, string k) { return (string)o.Element(k); }
  static void Print(params string[] words) {
    Console.WriteLine(string.Join(" ", words));
  }
}
