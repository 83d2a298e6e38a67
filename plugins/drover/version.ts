/** The provider's version. It is part of every resource's provider reference in the state, so it does not follow releases. */
export const version = "0.1.0";
