const records = 'http://127.0.0.1:9095/api/v1/topics/deliveries/records';

interface Page {
  records: { offset: number; key: string | null; value: string | null }[];
  cursor: string;
  isAtEnd: boolean;
}

/** Posts `body` if there is one, and returns the JSON of the response. */
async function call(url: string, body?: unknown): Promise<unknown> {
  const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(url, body === undefined ? {} : post);
  if (response.ok) return response.json();
  const { code, error } = (await response.json()) as { code: string; error: string };
  throw new Error(`${response.status} ${code}: ${error}`);
}

await call(records, [
  { key: 'p1', value: { state: 'packed' } },
  { key: 'p1', value: { state: 'shipped' } },
  { key: 'p1', value: { state: 'delivered' } },
]);

const query = new URLSearchParams({ limit: '2' });
for (let isAtEnd = false; !isAtEnd; ) {
  const page = (await call(`${records}?${query.toString()}`)) as Page;
  for (const { offset, key, value } of page.records) console.log(offset, key, value);
  // A service would store the cursor here, after it has processed the page.
  query.set('cursor', page.cursor);
  isAtEnd = page.isAtEnd;
}
