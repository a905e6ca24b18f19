import { connect } from 'ottla';

const client = await connect();
const chapters = (await client.queue<string>('chapters', { keep: { completed: '1d' } })).withResult<string>();
const books = (await client.queue<{ children: string[] }>('books', { keep: { completed: '1d' } })).withResult<string>();

chapters.work(({ data }) => data.toUpperCase(), { concurrency: 10 });
books.work(
  async ({ data, signal }) => {
    const parts: string[] = [];
    for (const id of data.children) parts.push(await chapters.result(id, { signal }));
    return parts.join(', ');
  },
  { concurrency: 100 },
);

const book = await client.transaction(async (transaction) => {
  const jobs = ['one', 'two', 'three'].map((data) => ({ data }));
  const children = await chapters.addMany(jobs, { transaction, ids: true });
  return books.add({ children }, { transaction });
});
console.log(await books.result(book));
await client.close();
