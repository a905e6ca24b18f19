import { ErrorCode } from '@ottla/base';
import { PlannedMetadata, root } from '@ottla/broker/testing';
import { expect, test } from 'vitest';
import { UsersService } from '../../src/admin/users-service.ts';
import { passwordCharsMax } from '../../src/limits.ts';

async function create(user: string, password: string): Promise<{ code: ErrorCode; credentials: number }> {
  const metadata = new PlannedMetadata();
  const service = new UsersService({ metadata: metadata.access, admission: metadata.admission });
  const { code } = await service.setPassword(root, user, password, 'new');
  return { code, credentials: metadata.image.credentials.size };
}

const refused = { code: ErrorCode.UNACCEPTABLE_CREDENTIAL, credentials: 0 };

test.each(['User:alice', ' alice', 'ali\nce', '*', 'ANONYMOUS'])('the user name %j is refused', async (user) => {
  expect(await create(user, 'secret')).toEqual(refused);
});

test('a password has 1 to 1,024 characters, and no NUL', async () => {
  for (const password of ['', 'sec\0ret', 'x'.repeat(passwordCharsMax + 1)])
    expect(await create('alice', password)).toEqual(refused);
  expect(await create('alice', 'x'.repeat(passwordCharsMax))).toEqual({ code: ErrorCode.NONE, credentials: 2 });
});
