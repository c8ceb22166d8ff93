// Clients of other people send a message to a node: one line each with its name and MSA.
// usage: node mllp.mjs PORT FILE.hl7 (UTF-8) FILE.hl7 (GB 18030)
import { readFileSync } from "node:fs";
import { Hl7Message } from "@medplum/core";
import { Hl7Client } from "@medplum/hl7";
import { Client, Message } from "node-hl7-client";
import simple from "simple-hl7";

const port = Number(process.argv[2]);
const text = readFileSync(process.argv[3], "utf8");
const chinese = new TextDecoder("gb18030").decode(readFileSync(process.argv[4]));
const host = "127.0.0.1";
const say = (name, answer) => console.log(`${name}: ${answer.replaceAll("\r", "\n").match(/^MSA.*/m)}`);

const medplum = new Hl7Client({ host, port, encoding: "gb18030" });
say("@medplum/hl7", (await medplum.sendAndWait(Hl7Message.parse(chinese))).toString());
await medplum.close();

await new Promise((done) => {
  const message = new Message({ text: text.trimEnd() });
  const client = new Client({ host, version: message.get("MSH.12").toString() });
  const line = client.createConnection({ port }, (answer) => {
    say("node-hl7-client", answer.getMessage().toString());
    line.close().then(done);
  });
  line.once("connect", () => line.sendMessage(message));
});

await new Promise((done) => {
  const client = simple.Server.createTcpClient(host, port);
  const message = new simple.Parser({ segmentSeperator: "\r" }).parse(text);
  client.send(message, (error, answer) => {
    say("simple-hl7", error ? String(error) : answer.toString());
    done();
  });
});
process.exit(0);
