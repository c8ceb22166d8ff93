// A HIS client for Java 8. The manual's page connect.md says how to build and run it.
import java.io.*;
import java.net.*;
import java.time.Instant;
import java.util.*;

public class Huren {
  static String url = System.getenv("HUREN_URL");
  static String token = System.getenv("HUREN_TOKEN");
  static final String AS_WRITTEN = "order as written, without a record";

  public static void main(String[] a) throws Exception {
    if (a[0].equals("launch")) {
      // After any change, send the whole order as the physician wrote it,
      // with the same person and visit, and keep only the new page.
      Object page = call("launch", "patient", a[1], "peek", true,
          "encounter", "outpatient", // or inpatient, or emergency
          "items", Arrays.copyOfRange(a, 2, a.length),
          "person", "D1024", "department", "03", "encounter_id", "V77",
          "purpose", "order", "basis", "consent", "consent_how", "written",
          "consent_at", Instant.ofEpochSecond(new Date().getTime() / 1000)
              .toString());
      if (!(Boolean) get(page, "interrupt"))
        print("nothing to show", get(page, "page"));
      else print("open", get(page, "url"), get(page, "page"));
    } else if (a[0].equals("orders")) {
      Object o;
      try {
        o = call("orders", "page", a[1]);
      } catch (IOException e) {
        print(String.valueOf(e.getMessage()).startsWith("HTTP 404")
            ? "launch again" : AS_WRITTEN);
        throw e;
      }
      print("settled", get(o, "settled"));
      if (Boolean.TRUE.equals(get(o, "interrupt"))) print("launch again");
      if (!(Boolean) get(o, "settled")) {
        print(AS_WRITTEN);
        return;
      }
      for (Object line : list(get(o, "lines"))) {
        print(get(line, "action"), get(line, "given"));
        for (Object p : list(get(line, "parts")))
          print("+", get(p, "name"));
      }
      print(get(o, "record")); // It replaces the earlier text.
    } else if (a[0].equals("recall")) {
      for (Object row : list(call("recall", "cursor", a[1]))) {
        for (Object u : list(get(row, "uses")))
          print("tell", get(u, "person"), get(u, "encounter"),
              get(u, "item"), get(u, "state"),
              get(u, "decided"), get(u, "seen"));
        if (get(row, "decisions_lost_until") != null)
          print("ask", get(row, "name"), get(row, "leaf"));
        if (get(row, "cursor") != null)
          print("cursor", get(row, "cursor"));
      }
    } else if (a[0].equals("read")) {
      call("outcome", "decision", a[1], "seen", a[2], "what", "read",
          "person", "D1024");
    } else throw new IllegalArgumentException(a[0]);
  }

  static Object call(String name, Object... members) throws Exception {
    StringJoiner body = new StringJoiner(",", "{", "}");
    for (int i = 0; i < members.length; i += 2)
      body.add(json(members[i]) + ":" + json(members[i + 1]));
    HttpURLConnection c = post(name, body.toString());
    int status = c.getResponseCode();
    int waitSeconds = c.getHeaderFieldInt("Retry-After", 5);
    if ((status == 429 || status == 503) && waitSeconds <= 30) {
      c.disconnect();
      Thread.sleep(1000L * waitSeconds);
      c = post(name, body.toString());
      status = c.getResponseCode();
    }
    InputStream in = status < 400 ? c.getInputStream() : c.getErrorStream();
    if (in == null) throw new IOException("HTTP " + status);
    try (Scanner s = new Scanner(in, "UTF-8").useDelimiter("\\A")) {
      String text = s.hasNext() ? s.next() : "";
      if (status != 200) throw new IOException("HTTP " + status + text);
      return new Parser(text).value();
    }
  }

  static HttpURLConnection post(String name, String body) throws IOException {
    HttpURLConnection c = (HttpURLConnection)
        URI.create(url + "/api/v1/" + name).toURL().openConnection();
    c.setConnectTimeout(5000);
    c.setReadTimeout(30000);
    c.setRequestProperty("Authorization", "Bearer " + token);
    c.setRequestProperty("Content-Type", "application/json; charset=utf-8");
    c.setRequestProperty("Accept", "application/json");
    c.setDoOutput(true);
    try (OutputStream out = c.getOutputStream()) {
      out.write(body.getBytes("UTF-8"));
    }
    return c;
  }

  static String json(Object v) {
    if (v instanceof Object[]) {
      StringJoiner all = new StringJoiner(",", "[", "]");
      for (Object one : (Object[]) v) all.add(json(one));
      return all.toString();
    }
    if (!(v instanceof String)) return String.valueOf(v);
    StringBuilder b = new StringBuilder("\"");
    for (char c : ((String) v).toCharArray())
      b.append(c < ' ' || c == '"' || c == '\\'
          ? String.format("\\u%04x", (int) c) : c);
    return b + "\"";
  }

  static Object get(Object o, String k) { return ((Map<?, ?>) o).get(k); }
  static List<?> list(Object o) {
    return o == null ? Collections.emptyList() : (List<?>) o;
  }
  static void print(Object... words) {
    StringJoiner line = new StringJoiner(" ");
    for (Object w : words) line.add(String.valueOf(w));
    System.out.println(line);
  }

  static class Parser {
    final String s;
    int at;
    Parser(String text) { s = text; }
    char peek() {
      while (" \t\r\n,:".indexOf(s.charAt(at)) >= 0) at++;
      return s.charAt(at);
    }
    Object value() {
      char first = peek();
      int begin = at++;
      if (first == '{') {
        Map<Object, Object> o = new HashMap<>();
        while (peek() != '}') o.put(value(), value());
        at++;
        return o;
      } else if (first == '[') {
        List<Object> all = new ArrayList<>();
        while (peek() != ']') all.add(value());
        at++;
        return all;
      } else if (first == '"') {
        StringBuilder b = new StringBuilder();
        for (char c; (c = s.charAt(at++)) != '"'; b.append(c)) {
          if (c != '\\') continue;
          c = s.charAt(at++);
          int k = "bfnrt".indexOf(c);
          if (k >= 0) c = "\b\f\n\r\t".charAt(k);
          else if (c == 'u')
            c = (char) Integer.parseInt(s.substring(at, at += 4), 16);
        }
        return b.toString();
      }
      while (",]} \t\r\n".indexOf(s.charAt(at)) < 0) at++;
      String word = s.substring(begin, at);
      if (first == 't' || first == 'f') return Boolean.valueOf(word);
      return first == 'n' ? null : new java.math.BigDecimal(word);
    }
  }
}
