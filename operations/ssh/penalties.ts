/**
 * The pause after a rejected login. OpenSSH 9.8 and later charge an address 5 s for each one, and drop all its
 * connections once it owes 15 s. Behind a bastion, that would lock out every user.
 */
export const pauseAfterRejectionMs = 6_000;
