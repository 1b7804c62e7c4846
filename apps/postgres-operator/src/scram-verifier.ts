import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';

const iterations = 4096;

/**
 * What PostgreSQL stores for an ASCII password (RFC 5803). A statement can reach the server's log, so it must not hold the password itself.
 * The salt is derived from `owner`, so each reconcile sends the same verifier.
 */
export function scramVerifier(password: string, owner: string): string {
  if (!/^\p{ASCII}+$/u.test(password)) throw new Error('the password is not ASCII; change it, or delete its Secret');
  const salt = createHash('sha256').update(owner).digest().subarray(0, 16);
  const salted = pbkdf2Sync(password, salt, iterations, 32, 'sha256');
  const clientKey = createHmac('sha256', salted).update('Client Key').digest();
  const storedKey = createHash('sha256').update(clientKey).digest('base64');
  const serverKey = createHmac('sha256', salted).update('Server Key').digest('base64');
  return `SCRAM-SHA-256$${iterations}:${salt.toString('base64')}$${storedKey}:${serverKey}`;
}
