/** The client id with which a Connect worker asks the cluster whether a caller of its REST API may come in. */
export const connectRestClientId = 'ottla-connect-rest';
