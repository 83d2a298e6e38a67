import { policyPack } from "./index";

policyPack("drover");
