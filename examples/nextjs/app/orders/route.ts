import pg from 'pg';
import { getShop } from '../../lib/shop';

export async function POST(request: Request): Promise<Response> {
  const item = (await request.formData()).get('item');
  if (typeof item !== 'string') return new Response('the item field is missing', { status: 400 });

  const { pool, shipments } = await getShop();
  const db = await pool.connect();
  try {
    await db.query('begin');
    const { rows } = await db.query<{ id: number }>('insert into orders (item) values ($1) returning id', [item]);
    const orderId = rows[0].id;
    await shipments.add({ orderId }, { db, customId: `order-${orderId}` });
    await db.query('update stock set available = available - 1 where item = $1', [item]);
    await db.query('commit');
    return new Response(null, { status: 303, headers: { location: '/' } });
  } catch (error) {
    await db.query('rollback');
    if (error instanceof pg.DatabaseError && ['in_stock', 'known_item'].includes(error.constraint ?? ''))
      return new Response(`no ${item} is in stock`, { status: 409 });
    throw error;
  } finally {
    db.release();
  }
}
