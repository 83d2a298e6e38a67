refusal: It is the cluster's registry, which drover:appRegistry enables.
